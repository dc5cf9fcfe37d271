package client_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/message"
)

// checkSignature verifies a signed query as Signature Version 4 specifies it, without AWS's library.
// The secret of a key is its id followed by "-secret". It returns the id, region and session token.
func checkSignature(host string, query url.Values) (who string, err error) {
	signature := query.Get("X-Amz-Signature")
	query.Del("X-Amz-Signature")
	id, scope, _ := strings.Cut(query.Get("X-Amz-Credential"), "/")
	request := fmt.Sprintf("GET\n/\n%s\nhost:%s\n\nhost\n%x", strings.ReplaceAll(query.Encode(), "+", "%20"), host, sha256.Sum256(nil))
	text := fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", query.Get("X-Amz-Date"), scope, sha256.Sum256([]byte(request)))
	key := []byte("AWS4" + id + "-secret")
	for _, part := range append(strings.Split(scope, "/"), text) {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(part))
		key = h.Sum(nil)
	}
	if fmt.Sprintf("%x", key) != signature || query.Get("Action") != "kafka-cluster:Connect" || !strings.HasSuffix(scope, "/kafka-cluster/aws4_request") {
		return "", errors.New("Access denied")
	}
	return strings.TrimSpace(id + " " + strings.Split(scope, "/")[1] + " " + query.Get("X-Amz-Security-Token")), nil
}

func checkIAMPayload(token []byte) (who string, err error) {
	var fields map[string]string
	if err := json.Unmarshal(token, &fields); err != nil || fields["version"] != "2020_10_22" {
		return "", errors.New("invalid payload")
	}
	query := url.Values{}
	for name := range strings.FieldsSeq("Action X-Amz-Algorithm X-Amz-Credential X-Amz-Date X-Amz-Expires X-Amz-Security-Token X-Amz-Signature X-Amz-SignedHeaders") {
		if v, ok := fields[strings.ToLower(name)]; ok {
			query.Set(name, v)
		}
	}
	return checkSignature(fields["host"], query)
}

func checkIAMBearer(token []byte) (who string, err error) {
	text, _ := base64.RawURLEncoding.DecodeString(strings.TrimSuffix(strings.TrimPrefix(string(token), "n,,\x01auth=Bearer "), "\x01\x01"))
	u, err := url.Parse(string(text))
	if err != nil || u.Host != "kafka.eu-west-1.amazonaws.com" {
		return "", errors.New("invalid token")
	}
	query := u.Query()
	query.Del("User-Agent")
	return checkSignature(u.Host, query)
}

// isolateAWS leaves a file with the profile ops, and a local server for roles, as the only
// sources of credentials.
func isolateAWS(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	file := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(file, []byte("[ops]\naws_access_key_id=OPS\naws_secret_access_key=OPS-secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	roles := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>ROLE-secret</SecretAccessKey>`+
			`<SessionToken>%s</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`, r.PostFormValue("RoleSessionName"))
	}))
	t.Cleanup(roles.Close)
	for name, value := range map[string]string{"AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": roles.URL, "AWS_REGION": "eu-west-1",
		"AWS_SHARED_CREDENTIALS_FILE": file, "AWS_CONFIG_FILE": file + ".none"} {
		t.Setenv(name, value)
	}
}

func TestAmazonMSK(t *testing.T) {
	const (
		iam = "sasl.mechanism=AWS_MSK_IAM\nsasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler\n" +
			"sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required "
		bearer = "sasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler\n" +
			"sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
		keys = "AWS_ACCESS_KEY_ID=ME AWS_SECRET_ACCESS_KEY=ME-secret "
	)
	for name, test := range map[string]struct{ settings, variables, want string }{
		"variables":      {iam, keys, "ME eu-west-1"},
		"session token":  {iam, keys + "AWS_SESSION_TOKEN=a+b/c=", "ME eu-west-1 a+b/c="},
		"profile":        {iam + `awsProfileName="ops"`, keys, "OPS eu-west-1"},
		"role":           {iam + `awsRoleArn="arn:aws:iam::123456789012:role/r" awsRoleSessionName="night"`, keys, "ROLE eu-west-1 night"},
		"bearer":         {bearer, "AWS_PROFILE=ops", "OPS eu-west-1"},
		"wrong secret":   {iam, keys + "AWS_SECRET_ACCESS_KEY=guess", "AWS_MSK_IAM rejected: Access denied"},
		"no credentials": {iam, "", "no AWS credentials; set AWS_PROFILE"},
		"no region":      {iam, keys + "AWS_REGION=", "the name 127.0.0.1 contains no AWS region"},
	} {
		t.Run(name, func(t *testing.T) {
			isolateAWS(t)
			for variable := range strings.FieldsSeq(test.variables) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv(name, value)
			}
			if got := signIn(t, "security.protocol=SASL_PLAINTEXT\n"+test.settings+";"); !strings.Contains(got, test.want) {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

// signIn returns the identity that a broker has verified, or the error.
func signIn(t *testing.T, settings string) string {
	verified := make(chan string, 1)
	side := func(check func([]byte) (string, error), response string) func() saslSide {
		return func() saslSide {
			return func(token []byte) ([]byte, bool, error) {
				who, err := check(token)
				verified <- who
				return []byte(response), true, err
			}
		}
	}
	node := &fakeNode{mechanisms: map[string]func() saslSide{
		"AWS_MSK_IAM": side(checkIAMPayload, `{"version":"2020_10_22","request-id":"1"}`), "OAUTHBEARER": side(checkIAMBearer, "")}}
	p, err := javaconf.Parse("msk.properties", []byte(settings))
	if err != nil {
		t.Fatal(err)
	}
	cfg, ignored, err := p.Evaluate()
	if err != nil || len(ignored) > 0 {
		t.Fatal(err, ignored)
	}
	conn, err := client.Dial(t.Context(), message.New(catalog.Builtin(), ""), node.start(t), cfg)
	if err != nil {
		return err.Error()
	}
	conn.Close()
	return <-verified
}
