package javaconf

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/prose/near"
)

// Config returns the settings of a connection. If a setting cannot be honored, the
// error is of type *Error. Settings that do not affect connections are ignored.
func (p *Properties) Config() (client.Config, error) {
	s, err := p.resolved()
	if err != nil {
		return client.Config{}, err
	}
	cfg := client.Config{
		ClientID:       s.text("client.id", ""),
		Timeout:        s.millis("request.timeout.ms"),
		ConnectTimeout: s.millis("socket.connection.setup.timeout.ms"),
		Bootstrap:      s.addresses("bootstrap.servers"),
	}
	protocol := strings.ToUpper(s.text("security.protocol", "PLAINTEXT"))
	switch protocol {
	case "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL":
	default:
		s.refuse("security.protocol", fmt.Errorf("%q is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL", protocol))
	}
	if strings.HasSuffix(protocol, "SSL") {
		cfg.TLS = s.tls()
	}
	if strings.HasPrefix(protocol, "SASL_") {
		cfg.SASL = s.sasl()
	}
	if s.err != nil {
		return client.Config{}, s.err
	}
	return cfg, nil
}

// settings reads properties and keeps the first error.
type settings struct {
	*Properties
	err error
}

// refuse records that a setting cannot be honored.
func (s *settings) refuse(key string, err error) {
	if s.err == nil {
		s.err = &Error{s.where(key), key, err}
	}
}

// where returns the place of a setting, or the file if the setting is missing.
func (s *settings) where(key string) string {
	if e, ok := s.entries[key]; ok {
		return e.where
	}
	return s.name
}

// text returns the value of a setting, or otherwise if it is missing. As in Kafka,
// an empty value is not missing.
func (s *settings) text(key, otherwise string) string {
	if v, ok := s.Get(key); ok {
		return v
	}
	return otherwise
}

func (s *settings) list(key string) (all []string) {
	for v := range strings.SplitSeq(s.text(key, ""), ",") {
		if v = strings.TrimSpace(v); v != "" {
			all = append(all, v)
		}
	}
	return all
}

func (s *settings) addresses(key string) []string {
	text := s.text(key, "")
	if strings.TrimSpace(text) == "" {
		return nil
	}
	all, err := client.Addresses(text)
	if err != nil {
		s.refuse(key, err)
	}
	return all
}

// millis returns a duration in milliseconds, 0 if the setting is missing.
func (s *settings) millis(key string) time.Duration {
	v, ok := s.Get(key)
	if !ok {
		return 0
	}
	n, err := strconv.ParseInt(v, 10, 32)
	if err != nil || n <= 0 {
		s.refuse(key, fmt.Errorf("expected a number of milliseconds, found %q", v))
	}
	return time.Duration(n) * time.Millisecond
}

// oneOf returns the value of a setting that must be one of the given words.
func (s *settings) oneOf(key, otherwise string, words ...string) string {
	v := s.text(key, otherwise)
	for _, w := range words {
		if strings.EqualFold(v, w) {
			return w
		}
	}
	if v != "" || otherwise != "" {
		s.refuse(key, fmt.Errorf("%q is not one of %s%s", v, strings.Join(words, ", "), near.Hint(near.Some(v, words, 1)...)))
	}
	return ""
}

// file returns the contents of the file that a setting names.
func (s *settings) file(key string) []byte {
	data, err := os.ReadFile(s.text(key, ""))
	if err != nil {
		s.refuse(key, err)
	}
	return data
}

// class returns the simple name of the Java class in a setting, "" if it is missing.
// Only the classes with equivalents in Go are supported.
func (s *settings) class(key string, supported ...string) (name string) {
	v := s.text(key, "")
	if v == "" {
		return ""
	}
	name = v[strings.LastIndexAny(v, ".$")+1:]
	for _, k := range supported {
		if name == k {
			return name
		}
	}
	s.refuse(key, errors.New("Java classes are not supported"))
	return ""
}
