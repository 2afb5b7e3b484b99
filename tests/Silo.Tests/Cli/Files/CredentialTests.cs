using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using TimeMachine.Cli.Local;
using TimeMachine.Cli.Shell;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class CredentialTests(TutorialNode node) : FileTests(node)
{
    private const string Route = "databases:\n  $DB:\n    routes:\n      hook:\n        ";
    private const string Address = Route + "webhook_url: http://127.0.0.1:9/\n        ";

    [Fact]
    public async Task The_recipient_gets_the_values_of_variables_and_they_are_never_printed()
    {
        var seen = new List<string>();
        await using var recipient = await Recipient.StartAsync(port: 0, http =>
        {
            var headers = http.Request.Headers;
            seen.Add($"{http.Request.QueryString} {headers.Authorization} {headers.ContainsKey("webhook-signature")}");
            return Task.CompletedTask;
        });
        Tm.Variables["TOKEN"] = "sesame\n";
        Tm.Variables["ODD"] = "\"${TOKEN}";
        Tm.Variables["SECRET"] = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";

        var applied = await RunAsync("apply", Route + $"webhook_url: {recipient.Url}" + """
            ?t=${TOKEN}
                    secrets: ["${SECRET}"]
                    headers: [{name: Authorization, value: "Bearer ${TOKEN} ${ODD} $${TOKEN}"}]
            """);
        await Tm.OutputAsync($"route test {Db} hook");
        await Tm.OutputAsync($"route update {Db} hook --header 'Authorization: Basic ${{TOKEN}}'");
        await Tm.OutputAsync($"route test {Db} hook");

        Assert.Equal(["?t=sesame Bearer sesame \"${TOKEN} ${TOKEN} True", "?t=sesame Basic sesame True"], seen);
        Assert.DoesNotMatch("sesame|whsec", $"{applied}");
    }

    [Fact]
    public async Task Certificates_come_from_variables_and_a_meta_stays_as_it_is()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Tm.Variables["CERTIFICATE"] = certificate.ExportCertificatePem();
        Tm.Variables["KEY"] = key.ExportPkcs8PrivateKeyPem();

        AssertDone(await RunAsync("apply", Route + """
            webhook_url: https://127.0.0.1:9/
                    authorities: ${CERTIFICATE}
                    client_certificate: "${CERTIFICATE}\n${KEY}"
                schedules: {c: {a: {cron: "@yearly", route: hook, meta: "${KEY}"}}}
            """));

        var routes = await ListAsync($"route list {Db}", "authorities", "client_certificate");
        Assert.Matches("CN=shop.*CN=shop", routes[0]);
        Assert.Equal(["${KEY}"], await ListAsync($"schedule list {Db}", "meta"));
    }

    [Theory]
    [InlineData(Address + "headers: [{name: A, value: 'Bearer ${NONE}'}]", "/hook: headers needs the variable NONE")]
    [InlineData(Address + "headers: [{name: A, value: 'Bearer $TOKEN'}]", "/hook: headers seems to have a placeholder")]
    [InlineData(Address + "headers: [{name: A, value: ${TOKEN}}]", "Write a variable like \"${NAME}\"")]
    [InlineData(Address + "secrets: ['${NONE}']", "secrets needs the variable NONE")]
    [InlineData(Address + "authorities: ${EMPTY}", "authorities needs the variable EMPTY")]
    [InlineData(Address + "client_certificate: ${NONE}", "client_certificate needs the variable NONE")]
    [InlineData(Route + "webhook_url: http://127.0.0.1:9/$TOKEN", "webhook_url seems to have a placeholder")]
    [InlineData("""[{"db":"$DB","id":"a","headers":[{"name":"A","value":"${NONE}"}]}]""", "needs the variable NONE")]
    public async Task A_placeholder_that_is_not_filled_in_changes_nothing(string file, string message)
    {
        Tm.Variables["EMPTY"] = " \n";

        AssertRefused(message, await RunAsync("apply", file));

        Assert.Empty(await ListAsync($"route list {Db}"));
    }

    [Theory]
    [InlineData("${TOKEN:-x}")]
    [InlineData("${{ secrets.TOKEN }}")]
    [InlineData("Bearer ${TOKEN")]
    [InlineData("Bearer {{ token }}")]
    [InlineData("Bearer {token}")]
    [InlineData("Bearer $token")]
    [InlineData("Bearer $env:TOKEN")]
    [InlineData("Bearer $(cat token)")]
    [InlineData("Bearer %TOKEN%")]
    [InlineData("Bearer <your token>")]
    [InlineData("session=$SESSION; a=b")]
    [InlineData("(hidden)")]
    [InlineData("Bearer ***")]
    public void The_placeholders_of_other_tools_are_refused(string text) =>
        Assert.Throws<FormatException>(() => Placeholders.Fill(text, static _ => "value"));

    [Theory]
    [InlineData("Basic pa$word%AB%<x>")]
    [InlineData("$2b$12$R9h/cIPz0gi.URNNX3kh2O")]
    [InlineData("""{"a":{"b":1}}""")]
    [InlineData("https://shop.example/odata/$batch?$top=1&a=%C3%A9%20")]
    public void A_value_with_the_same_characters_is_sent_as_it_is(string text) =>
        Assert.Equal(text, Placeholders.Fill(text, static _ => null));
}
