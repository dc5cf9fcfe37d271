package javaconf_test

import (
	"fmt"

	"github.com/kscope/kscope/client/javaconf"
)

func ExampleProperties_Config() {
	p, err := javaconf.Parse("client.properties", []byte(`
security.protocol = SASL_SSL
sasl.mechanism = SCRAM-SHA-512
sasl.jaas.config = org.apache.kafka.common.security.scram.ScramLoginModule required \
    username="alice" \
    password="secret";
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	cfg, err := p.Config()
	fmt.Println(cfg.SASL, cfg.TLS != nil, err)

	p.Set("sasl.mechanism", "SCRAM-SHA-1", "--sasl")
	_, err = p.Config()
	fmt.Println(err)
	// Output:
	// SCRAM-SHA-512 true <nil>
	// --sasl: sasl.mechanism: "SCRAM-SHA-1" is not one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI, AWS_MSK_IAM; did you mean SCRAM-SHA-512?
}
