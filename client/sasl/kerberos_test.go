package sasl_test

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jcmturner/gokrb5/v8/iana"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/iana/msgtype"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"

	"github.com/kscope/kscope/client/sasl"
)

// writeConfig writes a krb5.conf with a realm and its KDC.
func writeConfig(t *testing.T, kdc string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "krb5.conf")
	text := "[libdefaults]\n default_realm = TEST\n dns_lookup_kdc = false\n udp_preference_limit = 1\n[realms]\n TEST = {\n  kdc = " + kdc + "\n }\n"
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestTicketErrors(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	dir, realm := t.TempDir(), writeConfig(t, l.Addr().String())
	empty := filepath.Join(dir, "empty")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, ticket := range map[string]sasl.Ticket{
		"no-such.conf": {Config: "no-such.conf"},
		"ticket cache " + empty + ": the file is damaged": {Config: realm, Cache: empty},
		"ticket cache FILE:no-such-cache: ":               {Config: realm, Cache: "FILE:no-such-cache"},
		"keytab no-such.keytab: ":                         {Config: realm, Principal: "a", Keytab: "no-such.keytab"},
		"log in to the realm: ":                           {Config: realm, Principal: "a", Password: sasl.Hide("hush")},
	} {
		if _, err := sasl.Kerberos(ticket).Start(t.Context(), "localhost"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestCancelKerberos cancels the context while the KDC does not respond.
func TestCancelKerberos(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		if c, err := l.Accept(); err == nil {
			cancel()
			<-t.Context().Done()
			c.Close()
		}
	}()
	ticket := sasl.Ticket{Config: writeConfig(t, l.Addr().String()), Principal: "a", Password: sasl.Hide("hush")}
	if _, err := sasl.Kerberos(ticket).Start(ctx, "localhost"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// TestInvalidTicket receives a ticket that is too short for its encryption.
func TestInvalidTicket(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	name := types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, "a")
	reply := messages.ASRep{KDCRepFields: messages.KDCRepFields{
		PVNO: iana.PVNO, MsgType: msgtype.KRB_AS_REP, CRealm: "TEST", CName: name,
		Ticket:  messages.Ticket{TktVNO: iana.PVNO, Realm: "TEST", SName: name, EncPart: types.EncryptedData{EType: etypeID.AES256_CTS_HMAC_SHA1_96}},
		EncPart: types.EncryptedData{EType: etypeID.AES256_CTS_HMAC_SHA1_96, Cipher: []byte{1}},
	}}
	data, err := reply.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			c.Read(make([]byte, 1<<10))
			c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...))
			c.Close()
		}
	}()
	ticket := sasl.Ticket{Config: writeConfig(t, l.Addr().String()), Principal: "a", Password: sasl.Hide("hush")}
	if _, err := sasl.Kerberos(ticket).Start(t.Context(), "localhost"); err == nil || err.Error() != "the response of the key distribution center is invalid" {
		t.Errorf("got %v", err)
	}
}
