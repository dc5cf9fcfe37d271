// Package javaconf reads the configuration files of Kafka's command-line tools,
// as passed to them with --command-config, and returns connection settings for
// package client.
//
//	p, err := javaconf.Load("client.properties")
//	cfg, err := p.Config()
//	conn, err := client.Dial(ctx, codec, cfg.Bootstrap[0], cfg)
//
// # Supported settings
//
// The package supports security.protocol, ssl.*, sasl.*, client.id,
// request.timeout.ms, socket.connection.setup.timeout.ms, bootstrap.servers, and
// the configuration providers for environment variables, files and directories.
// It reads key stores of type JKS, PKCS12 and PEM. [Properties.Evaluate] lists every
// setting that has no effect, with the reason. Without sasl.jaas.config, it reads the JAAS file
// that java.security.auth.login.config names, in the settings or in $KAFKA_OPTS.
//
// It also accepts the settings of other clients:
//
//   - librdkafka and kcat: sasl.username, sasl.password, ssl.ca.*, ssl.certificate.*,
//     ssl.key.*, and those for Kerberos and OAuth. Kafka's names take precedence
//   - Spring Boot: spring.kafka.*, as properties or YAML, with placeholders, SSL bundles and profiles. [Load] also
//     reads the other files of the application, and both it and [Parse] read variables such as SPRING_PROFILES_ACTIVE
//   - Quarkus: the settings with the prefix kafka.
//   - .env: the same names as variables, such as KAFKA_BOOTSTRAP_SERVERS, and common others, such as KAFKA_BROKERS
//   - Strimzi: its handler for OAUTHBEARER, with the options oauth.*
//   - Amazon MSK: the mechanism AWS_MSK_IAM, and its handler for OAUTHBEARER
//
// Settings that cannot be honored are errors of type [*Error]. These are:
//
//   - Java classes: ssl.engine.factory.class, sasl.login.class, and callback
//     handlers and providers other than Kafka's own and those of Amazon MSK and Strimzi
//   - other types of key stores
//   - SSLv3, and an ssl.enabled.protocols that skips a version
//   - an ssl.cipher.suites that contains no cipher suite of Go. For TLS 1.3, Go
//     always offers all its suites; the connection fails if the broker chooses one
//     that is not listed
//   - Kerberos keys other than AES
//
// Unlike Java, Go ignores the common name of a certificate when it verifies the
// host name.
//
// # TLS
//
// A connection has TLS if a line about Kafka in the file or its active profiles asks for it, or if the file has a login and
// does not state plain text. If such a line cannot be read, the error is [ErrUnclear]. Other lines and files have no effect
// on that. A security.protocol from [Properties.Set] takes precedence.
//
// Errors and notes quote no value from a variable, and no more than the first word of another. They quote an invalid keyword
// or number only if it is short or resembles a valid one, and name only known options of JAAS.
package javaconf
