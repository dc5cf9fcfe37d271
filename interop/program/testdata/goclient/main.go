// Command goclient is a producer for the tests: franz-go|sarama ADDR TOPIC SECURITY COUNT SIZE.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	library, addr, topic, security := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	count, _ := strconv.Atoi(os.Args[5])
	size, _ := strconv.Atoi(os.Args[6])
	var config *tls.Config
	if security != "plain" {
		ca, err := os.ReadFile("ca.pem")
		check(err)
		config = &tls.Config{RootCAs: x509.NewCertPool()}
		config.RootCAs.AppendCertsFromPEM(ca)
	}
	if security == "mutual" {
		c, err := tls.LoadX509KeyPair("client.pem", "client.pem")
		check(err)
		config.Certificates = []tls.Certificate{c}
	}
	open := openFranz
	if library == "sarama" {
		open = openSarama
	}
	send, flush := open(addr, topic, config, security == "sasl")
	began := time.Now()
	for i := range count {
		send(fmt.Appendf(nil, "%-*d", size, i))
	}
	flush()
	fmt.Println(time.Since(began).Seconds())
}

func openFranz(addr, topic string, config *tls.Config, sasl bool) (send func([]byte), flush func()) {
	options := []kgo.Opt{kgo.SeedBrokers(addr), kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(kgo.NoCompression())}
	if config != nil {
		options = append(options, kgo.DialTLSConfig(config))
	}
	if sasl {
		options = append(options, kgo.SASL(plain.Auth{User: "alice", Pass: "alice-password"}.AsMechanism()))
	}
	c, err := kgo.NewClient(options...)
	check(err)
	ctx := context.Background()
	return func(b []byte) { c.Produce(ctx, &kgo.Record{Value: b}, func(_ *kgo.Record, err error) { check(err) }) },
		func() { check(c.Flush(ctx)); c.Close() }
}

func openSarama(addr, topic string, config *tls.Config, sasl bool) (send func([]byte), flush func()) {
	c := sarama.NewConfig()
	c.Net.TLS.Enable, c.Net.TLS.Config = config != nil, config
	c.Net.SASL.Enable, c.Net.SASL.User, c.Net.SASL.Password = sasl, "alice", "alice-password"
	c.Producer.Flush.MaxMessages = 500
	p, err := sarama.NewAsyncProducer([]string{addr}, c)
	check(err)
	return func(b []byte) { p.Input() <- &sarama.ProducerMessage{Topic: topic, Value: sarama.ByteEncoder(b)} },
		func() { check(p.Close()) }
}
