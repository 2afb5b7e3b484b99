using System.Text;
using System.Text.Json;
using TimeMachine.Api.Tests.Access;

namespace TimeMachine.Api.Tests.Requests;

/// <summary>Bodies that are no route and no change of the cluster: each is refused with 400 E001, and names its field.
/// </summary>
internal static class BadRoutes
{
    private static readonly string Secret = "whsec_" + Convert.ToBase64String(new byte[24]);

    private const string NoCertificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";

    private static readonly string[] Reserved =
    [
        "Host", "content-length", "Transfer-Encoding", "Connection", "Content-Encoding", "webhook-id", "Webhook-Extra",
        "Time-Machine-Job", "traceparent", "Expect", "Upgrade", "TE", "Trailer",
    ];

    private static readonly (string Name, string Body, string Field)[] Routes =
    [
        ("no id", """{"webhook_url":"https://a.example/"}""", "id"),
        ("no address", """{"id":"a"}""", "webhook_url"),
        ("a null address", """{"id":"a","webhook_url":null}""", "webhook_url"),
        ("an empty address", """{"id":"a","webhook_url":""}""", "webhook_url"),
        ("an address without scheme", """{"id":"a","webhook_url":"a.example/x"}""", "webhook_url"),
        ("a file", """{"id":"a","webhook_url":"file:///etc/passwd"}""", "webhook_url"),
        ("ftp", """{"id":"a","webhook_url":"ftp://a.example/"}""", "webhook_url"),
        ("javascript", """{"id":"a","webhook_url":"javascript:alert(1)"}""", "webhook_url"),
        ("a user", """{"id":"a","webhook_url":"https://u:p@a.example/"}""", "webhook_url"),
        ("a fragment", """{"id":"a","webhook_url":"https://a.example/#b"}""", "webhook_url"),
        ("a line break", """{"id":"a","webhook_url":"https://a.example/\r\nX: y"}""", "webhook_url"),
        ("a space", """{"id":"a","webhook_url":"https://a.example/ b"}""", "webhook_url"),
        ("a backslash", """{"id":"a","webhook_url":"https://a.example\\@b.example/"}""", "webhook_url"),
        ("an address of 2,049 bytes", Address($"https://a.example/{new string('a', 2_031)}"), "webhook_url"),
        ("a long address in other letters", Address($"https://a.example/{new string('ü', 1_100)}"), "webhook_url"),
        ("an address of half a pair", Address("https://a.example/\\ud83d"), "webhook_url"),
        ("an address without host", Address("https:///a"), "webhook_url"),
        ("a host of dots", Address("https://.../"), "webhook_url"),
        ("a host in full width digits", Address("http://１２７.0.0.1/"), "webhook_url"),
        ("a host in circled digits", Address("http://①②⑦.0.0.1/"), "webhook_url"),
        ("a host of 70 letters", Address($"http://{new string('ü', 70)}/"), "webhook_url"),
        ("a port of 0", Address("http://a.example:0/"), "webhook_url"),
        ("a port of 65,536", Address("http://a.example:65536/"), "webhook_url"),
        ("another type", With("type", "\"KAFKA\""), "type"),
        ("a type in small letters", With("type", "\"rest\""), "type"),
        ("a type that is a number", With("type", "1"), "type"),
        ("a timeout of 0", With("timeout_ms", "0"), "timeout_ms"),
        ("a timeout of 60,001", With("timeout_ms", "60001"), "timeout_ms"),
        ("a timeout of 2^31", With("timeout_ms", "2147483648"), "timeout_ms"),
        ("a timeout that is a string", With("timeout_ms", "\"1\""), "timeout_ms"),
        ("no attempts", With("attempts_max", "0"), "attempts_max"),
        ("1,001 attempts", With("attempts_max", "1001"), "attempts_max"),
        ("a backoff of 0", With("backoff_initial_ms", "0"), "backoff_initial_ms"),
        ("a first backoff over the longest", Backoffs(1_001, 1_000), "backoff_initial_ms"),
        ("a first backoff over the longest by default", With("backoff_initial_ms", "600001"), "backoff_initial_ms"),
        ("a backoff over a day", With("backoff_max_ms", "86400001"), "backoff_max_ms"),
        ("a concurrency of 0", With("concurrency", "0"), "concurrency"),
        ("a concurrency of 65,536", With("concurrency", "65536"), "concurrency"),
        ("a rate of 0.5", With("rate_per_s", "0.5"), "rate_per_s"),
        ("a rate of 100,001", With("rate_per_s", "100001"), "rate_per_s"),
        ("paused as a word", With("paused", "\"yes\""), "paused"),
        ("paused as a number", With("paused", "1"), "paused"),
        ("no secrets in a list", With("secrets", "[]"), "secrets"),
        ("three secrets", With("secrets", $"[\"{Secret}\",\"{Secret}\",\"{Secret}\"]"), "secrets"),
        ("a secret alone", With("secrets", $"\"{Secret}\""), "secrets"),
        ("a secret without prefix", With("secrets", $"[\"{Secret[6..]}\"]"), "secrets"),
        ("a short secret", With("secrets", "[\"whsec_AAAA\"]"), "secrets"),
        ("a long secret", With("secrets", $"[\"whsec_{Convert.ToBase64String(new byte[65])}\"]"), "secrets"),
        ("a secret that is no base64", With("secrets", "[\"whsec_!!!!\"]"), "secrets"),
        ("a null secret", With("secrets", "[null]"), "secrets"),
        ("a secret that is a number", With("secrets", "[1]"), "secrets"),
        ("a retry of 0", With("retry_for_ms", "0"), "retry_for_ms"),
        ("a retry of 31 days", With("retry_for_ms", "2678400000"), "retry_for_ms"),
        ("prefer_new as a number", With("prefer_new", "1"), "prefer_new"),
        ("on_dead as a number", With("on_dead", "1"), "on_dead"),
        ("an empty on_dead", With("on_dead", "\"\""), "on_dead"),
        ("on_dead with a zero byte", With("on_dead", "\"a\\u0000\""), "on_dead"),
        ("a method that is not known", With("method", "\"BREW\""), "method"),
        ("a method in small letters", With("method", "\"post\""), "method"),
        ("a method with a line break", With("method", "\"POST\\r\\nX: y\""), "method"),
        ("headers as an object", With("headers", "{\"X-A\":\"b\"}"), "headers"),
        ("100,000 headers", With("headers", $"[{string.Join(',', Enumerable.Repeat("{}", 100_000))}]"), "body"),
        ("headers as a string", With("headers", "\"X-A: b\""), "headers"),
        ("a header that is a string", With("headers", "[\"X-A: b\"]"), "headers"),
        ("a header with another field", With("headers", "[{\"name\":\"X-A\",\"values\":[]}]"), "headers[0].values"),
        ("a header without name", With("headers", "[{\"value\":\"b\"}]"), "headers"),
        ("a new header without value", With("headers", "[{\"name\":\"X-A\"}]"), "headers"),
        ("a header twice", With("headers", $"[{Header("X-A", "b")},{Header("x-a", "c")}]"), "headers"),
        ("33 headers", With("headers", Headers(33)), "headers"),
        ("a header with a space in its name", OneHeader("X A", "b"), "headers"),
        ("a header with a colon in its name", OneHeader("X-A:", "b"), "headers"),
        ("a header with an umlaut in its name", OneHeader("X-Ä", "b"), "headers"),
        ("a header with a name of 129 letters", OneHeader(new string('a', 129), "b"), "headers"),
        ("a header with a line break", OneHeader("X-A", "b\\r\\nX-B: c"), "headers"),
        ("a header with a lone line feed", OneHeader("X-A", "b\\nX-B: c"), "headers"),
        ("a header with a zero", OneHeader("X-A", "b\\u0000"), "headers"),
        ("a header with an umlaut", OneHeader("X-A", "ä"), "headers"),
        ("a header with a space at its end", OneHeader("X-A", "b "), "headers"),
        ("a header of 4,097 letters", OneHeader("X-A", new string('a', 4_097)), "headers"),
        .. Reserved.Select(name => ("the header " + name, OneHeader(name, "b"), "headers")),
        ("authorities that are no PEM", With("authorities", "\"abc\""), "authorities"),
        ("authorities of 16,385 characters", With("authorities", $"\"{new string('a', 16_385)}\""), "authorities"),
        ("authorities with a private key", Pem("authorities", Certificates.ClientPem("a")), "authorities"),
        ("authorities that are no certificate", Pem("authorities", NoCertificate), "authorities"),
        ("a client certificate without key", Pem("client_certificate", Certificates.Pem("a")), "client_certificate"),
        ("a certificate with another key", Pem("client_certificate", Certificates.MixedPem()), "client_certificate"),
        ("a certificate as GET shows it", With("client_certificate", "{\"subject\":\"a\"}"), "client_certificate"),
        ("an unknown field", With("url", "\"https://a.example/\""), "url"),
        ("the field version", With("version", "1"), "version"),
    ];

    /// <summary>PUT and PATCH skip certificates in the form of GET. Any other form must not pass for it.</summary>
    private static readonly (string Name, string Field, string Value)[] CertificateForms =
    [
        ("authorities as a list of texts", "authorities", "[\"-----BEGIN CERTIFICATE-----\"]"),
        ("an empty list of authorities", "authorities", "[]"),
        ("authorities in a list of lists", "authorities", "[[{\"subject\":\"a\",\"expires_at\":1}]]"),
        ("an authority without its date", "authorities", "[{\"subject\":\"a\"}]"),
        ("a certificate with its key", "client_certificate", "{\"certificate\":\"a\",\"key\":\"b\"}"),
        ("an empty certificate", "client_certificate", "{}"),
        ("certificates in a list", "client_certificate", "[{\"subject\":\"a\",\"expires_at\":1}]"),
    ];

    private static readonly (string Name, string Body, string Field)[] Patches =
    [
        ("nothing", "{}", "body"),
        ("an id alone", """{"id":"hook"}""", "body"),
        ("another id", """{"id":"other","timeout_ms":1}""", "id"),
        ("a null address", """{"webhook_url":null}""", "webhook_url"),
        ("a bad timeout", """{"timeout_ms":0}""", "timeout_ms"),
        ("a backoff over the longest", """{"backoff_initial_ms":2,"backoff_max_ms":1}""", "backoff_initial_ms"),
        ("a reserved header", """{"headers":[{"name":"Host"}]}""", "headers"),
        ("three secrets", """{"secrets":[null,null,null]}""", "secrets"),
        ("an unknown field", """{"timeout":1}""", "timeout"),
    ];

    private static readonly (string Name, string Body, string Field)[] Databases =
    [
        ("another name", """{"db":"other"}""", "db"),
        ("no routes", """{"routes_max":0}""", "routes_max"),
        ("jobs as a word", """{"jobs_max":"1"}""", "jobs_max"),
        ("negative bytes", """{"job_bytes_max":-1}""", "job_bytes_max"),
        ("half a claim", """{"claims_max":0.5}""", "claims_max"),
        ("less than a MiB for bodies", """{"request_bytes_max":1048575}""", "request_bytes_max"),
        ("a retention of a second", """{"finished_retention_ms":1000}""", "finished_retention_ms"),
        ("a retention of 11 years", """{"dead_retention_ms":346896000000}""", "dead_retention_ms"),
        ("a network alone", """{"allow_networks":"10.0.0.0/8"}""", "allow_networks"),
        ("a network of 33 bits", """{"allow_networks":["10.0.0.0/33"]}""", "allow_networks"),
        ("a network with a port", """{"allow_networks":["10.0.0.1:80"]}""", "allow_networks"),
        ("an unknown field", """{"tenants_max":1}""", "tenants_max"),
    ];

    private static readonly (string Name, string Path, string Body, string Field)[] Changes =
    [
        ("no vnodes", "configure", """{"replicas":3}""", "vnodes"),
        ("no replicas", "configure", """{"vnodes":64}""", "replicas"),
        ("no replica", "configure", """{"vnodes":64,"replicas":0}""", "replicas"),
        ("8 replicas", "configure", """{"vnodes":64,"replicas":8}""", "replicas"),
        ("negative vnodes", "configure", """{"vnodes":-1,"replicas":3}""", "vnodes"),
        ("vnodes as a word", "configure", """{"vnodes":"64","replicas":3}""", "vnodes"),
        ("an unknown field", "configure", """{"vnodes":64,"replicas":3,"force":true}""", "force"),
        ("no node", "join", "{}", "node_id"),
        ("an empty node", "join", """{"node_id":""}""", "node_id"),
        ("a node that is a number", "join", """{"node_id":3}""", "node_id"),
        ("an address that is a number", "join", """{"node_id":"node3","raft_address":1}""", "raft_address"),
        ("no node to go", "remove", "{}", "node_id"),
        ("an address to go", "remove", """{"node_id":"node2","raft_address":"a"}""", "raft_address"),
    ];

    public static IEnumerable<BadRequest> All =>
    [
        .. Routes.Select(row => BadRequest.Of(
            "route: " + row.Name, "POST /route/shop", Encoding.UTF8.GetBytes(row.Body), 400, "E001", row.Field)),
        .. ((string[])["PUT", "PATCH"]).SelectMany(method => CertificateForms.Select(row => BadRequest.Of(
            $"{method}: {row.Name}",
            method + " /route/shop/hook",
            Encoding.UTF8.GetBytes($$"""{"webhook_url":"https://a.example/","{{row.Field}}":{{row.Value}}}"""),
            400,
            "E001",
            row.Field))),
        .. Patches.Select(row => BadRequest.Of(
            "patch: " + row.Name, "PATCH /route/shop/hook", Encoding.UTF8.GetBytes(row.Body), 400, "E001", row.Field)),
        .. Databases.Select(row => BadRequest.Of(
            "database: " + row.Name, "PUT /database/shop", Encoding.UTF8.GetBytes(row.Body), 400, "E001", row.Field)),
        .. Changes.Select(row => BadRequest.Of(
            $"{row.Path}: {row.Name}",
            "POST /cluster/" + row.Path,
            Encoding.UTF8.GetBytes(row.Body),
            400,
            "E001",
            row.Field)),
    ];

    private static string Header(string name, string value) => $$"""{"name":"{{name}}","value":"{{value}}"}""";

    private static string OneHeader(string name, string value) => With("headers", $"[{Header(name, value)}]");

    private static string Headers(int count) =>
        $"[{string.Join(',', Enumerable.Range(0, count).Select(i => Header($"X-{i}", "b")))}]";

    private static string Pem(string field, string pem) => With(field, JsonSerializer.Serialize(pem));

    private static string Backoffs(int initialMs, int maxMs) =>
        With("backoff_initial_ms", $"{initialMs},\"backoff_max_ms\":{maxMs}");

    private static string Address(string url) => $$"""{"id":"a","webhook_url":"{{url}}"}""";

    private static string With(string field, string value) =>
        $$"""{"id":"a","webhook_url":"https://a.example/","{{field}}":{{value}}}""";
}
