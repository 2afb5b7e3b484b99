using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>Fields and conditions whose effect the OpenAPI document does not show.</summary>
public sealed class FieldTests
{
    private static readonly RouteSpec Hook = new() { WebhookUrl = "https://shop.example/hook" };

    [Fact]
    public async Task A_put_of_a_stored_route_keeps_its_certificates_and_an_empty_text_removes_one()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var routes = cluster.Client.Routes();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256);
        var end = new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero);
        using var certificate = request.CreateSelfSigned(end.AddYears(-90), end);
        var pem = certificate.ExportCertificatePem();
        var route = Hook with { Authorities = pem, ClientCertificate = $"{pem}\n{key.ExportPkcs8PrivateKeyPem()}" };
        await routes.PutAsync("hook", route);

        await routes.PutAsync("hook", (await routes.GetAsync("hook"))!.Spec with { Concurrency = 2 });
        var kept = (await routes.GetAsync("hook"))!;
        await routes.PatchAsync("hook", RouteSpec.Unchanged with { ClientCertificate = "" });

        Assert.Equal(new RouteCertificate("CN=shop", end), kept.ClientCertificate);
        Assert.Equal(kept.ClientCertificate, Assert.Single(kept.Authorities!));
        Assert.Null((await routes.GetAsync("hook"))!.ClientCertificate);
        Assert.DoesNotContain("PRIVATE KEY", route.ToString());
    }

    [Fact]
    public async Task A_put_if_waiting_replaces_only_a_waiting_job()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes().PutAsync("hook", Hook);
        var jobs = cluster.Client.Jobs("c");
        var job = new JobSpec { Id = "a", Route = "hook", Meta = "1", Delay = TimeSpan.FromHours(1) };

        var missing = await Assert.ThrowsAsync<TimeMachineException>(() => jobs.PutIfWaitingAsync(job));
        await jobs.CreateAsync(job);
        await jobs.PutIfWaitingAsync(job with { Meta = "2" });
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        var finished = await Assert.ThrowsAsync<TimeMachineException>(() => jobs.PutIfWaitingAsync(job));

        Assert.Equal(("E002", "E006"), (missing.Code, finished.Code));
        Assert.Equal("2", Assert.Single(cluster.Deliveries).Meta);
        var delivered = (await jobs.GetAsync("a"))!;
        Assert.Equal(204, delivered.LastStatus);
        Assert.Equal(TimeSpan.Zero, delivered.Lateness);
    }
}
