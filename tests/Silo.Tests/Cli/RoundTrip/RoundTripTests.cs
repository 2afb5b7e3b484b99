using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using TimeMachine.Cli.Local;

namespace TimeMachine.Silo.Tests.Cli.RoundTrip;

/// <summary>Sets every field of the OpenAPI document, and passes it through backup and restore, export and apply, and
/// lists and imports. After adding a field, set it in <see cref="Samples"/>.</summary>
public sealed class RoundTripTests : IAsyncLifetime
{
    private const string DocumentPath = "/swagger/v1/swagger.json";

    /// <summary>No response shows their values. The fields that describe them are compared instead.</summary>
    private static readonly string[] Credentials = ["secrets", "headers.value", "authorities", "client_certificate"];

    /// <summary>Each cluster has its own.</summary>
    private static readonly string[] OfCluster = ["version", "usage", "fingerprint"];

    /// <summary>They depend on the time of the read, or on when the thing was created.</summary>
    private static readonly string[] OfTime = ["open_now", "opens_at", "closes_at"];
    private static readonly string[] OfCreation = ["created_at", "webhook_id"];

    private readonly ConcurrentQueue<(string Header, bool IsSigned)> _received = new();
    private Recipient _recipient = null!;
    private List<Sample> _samples = null!;
    private StoredNode _source = null!;

    public async ValueTask InitializeAsync()
    {
        _recipient = await Recipient.StartAsync(port: 0, ReceiveAsync);
        _samples = Samples.For($"{_recipient.Url}");
        _source = await StoredNode.StartAsync();
        foreach (var sample in _samples)
        {
            await _source.StoreAsync(sample);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _recipient.DisposeAsync();
    }

    [Fact]
    public async Task The_samples_set_every_field_of_the_document_to_a_value_that_shows()
    {
        var document = await _source.SendAsync(HttpMethod.Get, DocumentPath);
        var shown = new Dictionary<Sample, ILookup<string, string>>();
        foreach (var sample in _samples)
        {
            shown[sample] = Sample.ValuesOf(await _source.ReadAsync(sample));
        }

        Assert.Empty(RequestFields.ProblemsOf(document, _samples));
        Assert.Empty(_samples.SelectMany(sample => ProblemsOf(sample, shown)));

        // The guard notices a new field, however deep.
        document["components"]!["schemas"]!["AlertSpec"]!["properties"]!["snooze_ms"] = new JsonObject();
        Assert.Equal(["putSchedule alert.snooze_ms is not set"], RequestFields.ProblemsOf(document, _samples));
    }

    [Fact]
    public async Task A_restore_brings_back_every_field()
    {
        var failed = await StoreFailedJobAsync();
        var file = Path.Combine(_source.Tm.Directory, "backup");
        await _source.Tm.OutputAsync($"backup create '{file}'");
        await using var target = await StoredNode.StartAsync();

        await target.Tm.OutputAsync($"backup restore '{file}' --overdue send");
        await target.Tm.OutputAsync($"backup resume '{file}'");

        await AssertSameAsync(target, [.. _samples, failed], ignored: []);
        await AssertCredentialsAsync(target);
    }

    [Fact]
    public async Task An_export_and_the_lists_carry_every_field_but_the_credentials()
    {
        var exported = await _source.Tm.RunAsync("export shop");
        await using var target = await StoredNode.StartAsync();

        await target.RunAsync("apply", exported.Output);
        await target.RunAsync("apply", await _source.Tm.OutputAsync("database list -o json"));
        await target.RunAsync("job import shop orders", await _source.Tm.OutputAsync("job list shop orders -o json"));

        string[] ignored = [.. OfCreation, "headers", "secret_count", "authorities", "client_certificate"];
        await AssertSameAsync(target, SamplesOf("putDatabase", "putRoute", "putSchedule", "putJob"), ignored);
        Assert.Matches("hook is exported without secrets, headers", exported.Errors);
        Assert.Matches("secure is exported without authorities, client_certificate", exported.Errors);
    }

    [Fact]
    public async Task Apply_sets_every_field_as_a_put_does()
    {
        var file = $$"""
            {"databases":{"shop":{"routes":{{BodiesOf("putRoute")}},"schedules":{"reports":{{BodiesOf("putSchedule")}}
            } } } }
            """;
        await using var target = await StoredNode.StartAsync();

        await target.RunAsync("apply", file);

        await AssertSameAsync(target, SamplesOf("putRoute", "putSchedule"), OfCreation);
        await AssertCredentialsAsync(target);
    }

    /// <summary>A field must show as it was set. Another sample must show something else, or the value could be the
    /// default, and its loss would go unnoticed.</summary>
    private static IEnumerable<string> ProblemsOf(Sample sample, Dictionary<Sample, ILookup<string, string>> shown)
    {
        foreach (var field in Sample.ValuesOf(sample.Body).Where(static field => !Credentials.Contains(field.Key)))
        {
            var others = shown.Where(other => other.Key.Operation == sample.Operation);
            if (!shown[sample][field.Key].SequenceEqual(field))
            {
                yield return $"{sample.Path} shows {field.Key} as {string.Join(',', shown[sample][field.Key])}";
            }
            else if (others.All(other => other.Value[field.Key].SequenceEqual(field)))
            {
                yield return $"all samples of {sample.Operation} show the same {field.Key}";
            }
        }
    }

    private static async Task<string[]> LinesOfAsync(StoredNode node, Sample sample, string[] ignored) =>
    [
        .. from field in Sample.ValuesOf(await node.ReadAsync(sample))
           where !ignored.Concat(OfCluster).Concat(OfTime).Contains(field.Key.Split('.')[0])
           select $"{sample.Path} {field.Key}: {string.Join(',', field)}",
    ];

    private List<Sample> SamplesOf(params string[] operations) =>
        _samples.FindAll(sample => operations.Contains(sample.Operation));

    private string BodiesOf(string operation) =>
        $"{{{string.Join(',', SamplesOf(operation).Select(one => $"\"{one.Path.Split('/')[^1]}\":{one.Json}"))}}}";

    private async Task<Sample> StoreFailedJobAsync()
    {
        var job = new Sample("putJob", "/job/shop/orders/failed", """{"delay_ms":0,"route":"pager","meta":1}""");
        await _source.StoreAsync(job);
        var failure = Samples.Failure(await _source.PullAsync("/route/shop/pager"));
        await _source.SendAsync(HttpMethod.Post, failure.Path, failure.Json);

        var shown = Sample.ValuesOf(await _source.ReadAsync(job)).SelectMany(static field => field).ToHashSet();
        Assert.Superset(
            new HashSet<string> { "\"worker-61\"", "\"card declined\"", "\"PaymentError\"", "\"at Pay()\"", "62" },
            shown);
        return job;
    }

    private async Task AssertSameAsync(StoredNode target, List<Sample> samples, string[] ignored)
    {
        var differences = new List<string>();
        foreach (var sample in samples)
        {
            var before = await LinesOfAsync(_source, sample, ignored);
            var after = await LinesOfAsync(target, sample, ignored);
            differences.AddRange(before.Except(after).Select(static line => $"lost: {line}"));
            differences.AddRange(after.Except(before).Select(static line => $"new: {line}"));
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private async Task AssertCredentialsAsync(StoredNode target)
    {
        await target.SendAsync(HttpMethod.Post, "/route/shop/hook/test", "{}");

        Assert.Equal((Samples.HeaderValue, true), _received.First());
    }

    private async Task ReceiveAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        using var reader = new StreamReader(http.Request.Body);
        var signed = $"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{await reader.ReadToEndAsync()}";
        var key = Convert.FromBase64String(Samples.Secret["whsec_".Length..]);
        var signature = Convert.ToBase64String(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(signed)));
        _received.Enqueue(($"{headers.Authorization}", headers["webhook-signature"] == $"v1,{signature}"));
    }
}
