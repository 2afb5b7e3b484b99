using System.Diagnostics;
using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Clients.Scenarios;

/// <summary>Runs the steps of <c>scenarios.json</c> in their order, and checks their outcomes.</summary>
/// <remarks>A step makes a <c>call</c> with <c>args</c> through a client, or sends a <c>post</c> with a <c>body</c>
/// past it. Its result <c>is</c> like a pattern, or it is repeated <c>until</c> then, or it <c>fails</c> with an error
/// like the pattern. A pattern names only some fields. In it, <c>~text</c> matches a part of a text, and
/// <c>&gt;name</c> saves a text that later steps use as <c>$name</c>. The pattern <c>some</c> must match one item
/// of a list. A <c>keyless</c> step is repeated after an unknown outcome, because the client cannot do that. The calls
/// of a step with <c>together</c> run at once. It is repeated with a new <c>$round</c> until the node has got a
/// gathering.</remarks>
internal sealed class ScenarioRun(
    NodeProbe node, Func<JsonNode, Task<JsonNode>> call, Dictionary<string, string> values)
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    public static readonly string Folder = Path.Combine(Repository.Root, "tests", "Silo.Tests", "Clients", "Scenarios");

    /// <summary>A step with <c>often</c> runs this many times. The default exceeds a job's 64 keys.</summary>
    private static readonly int OftenCount =
        int.Parse(Environment.GetEnvironmentVariable("POSTPONEMENTS") ?? "70", provider: null);

    public async Task RunAsync()
    {
        var table = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "scenarios.json")))!.AsObject();
        Assert.NotEmpty(table);
        foreach (var template in table.SelectMany(scenario => scenario.Value!.AsArray()))
        {
            var step = values.Aggregate(template!.ToJsonString(), (text, it) => text.Replace("$" + it.Key, it.Value));
            if (template["together"] is not null)
            {
                await RunTogetherAsync(template.GetPath(), step);
                continue;
            }

            for (var count = template["often"] is null ? 1 : OftenCount; count > 0; count--)
            {
                await RunAsync(template.GetPath(), JsonNode.Parse(step)!.AsObject());
            }
        }
    }

    private async Task RunAsync(string place, JsonObject step)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var watch = Stopwatch.StartNew();
        while (await SendAsync(step).WaitAsync(Patience) is var outcome && !IsExpected(step, outcome))
        {
            var mayRepeat = watch.Elapsed < Patience && (outcome["error"] is { } error
                ? step.ContainsKey("keyless") && (bool?)error["may_have_taken_effect"] == true
                : step.ContainsKey("until"));
            Assert.True(mayRepeat, $"The step {place}, {step.ToJsonString()}, has ended with {outcome.ToJsonString()}");
            await timer.WaitForNextTickAsync();
        }
    }

    private async Task RunTogetherAsync(string place, string template)
    {
        var (before, watch) = (await ReadGatheringCountAsync(), Stopwatch.StartNew());
        for (var round = 0; await ReadGatheringCountAsync() == before || round == 0; round++)
        {
            Assert.True(watch.Elapsed < Patience, $"The calls of {place} were never gathered.");
            var step = JsonNode.Parse(template.Replace("$round", $"{round}"))!;
            foreach (var first in step["before"]!.AsArray())
            {
                await RunAsync(place, first!.AsObject());
            }

            var outcomes = await call(step).WaitAsync(Patience);
            Assert.All(step["together"]!.AsArray(), (one, i) =>
                Assert.True(IsExpected(one!.AsObject(), outcomes[i]!), $"{one} has ended with {outcomes[i]}"));
        }
    }

    private async Task<string?> ReadGatheringCountAsync() => Array.Find(
        (await node.GetAsync("/metrics")).Text.Split('\n'),
        line => line.Contains("_count{operation=\"gatherCalls\",status=\"200\"", StringComparison.Ordinal));

    private async Task<JsonNode> SendAsync(JsonObject step)
    {
        if ((string?)step["post"] is not { } path)
        {
            return await call(step);
        }

        var (status, text) = await node.SendAsync(HttpMethod.Post, path, step["body"]!.ToJsonString());
        return new JsonObject { ["result"] = (int)status == 200 ? JsonNode.Parse(text) : text };
    }

    private bool IsExpected(JsonObject step, JsonNode outcome)
    {
        var hasPattern = step.ContainsKey("is") || step.ContainsKey("until");
        return Matches(step["fails"], outcome["error"])
            && (!hasPattern || Matches(step["is"] ?? step["until"], outcome["result"]));
    }

    private bool Matches(JsonNode? pattern, JsonNode? actual)
    {
        switch (pattern, actual)
        {
            case (JsonObject fields, JsonObject):
                return fields.All(field => Matches(field.Value, actual[field.Key]));
            case (JsonObject, JsonArray list) when pattern["some"] is { } wanted:
                return list.Any(item => Matches(wanted, item));
            case (JsonArray items, JsonArray found):
                return items.Count == found.Count && items.Zip(found, Matches).All(isMatch => isMatch);
            case (JsonValue, JsonValue) when $"{pattern}" is ['~', .. var part]:
                return $"{actual}".Contains(part, StringComparison.Ordinal);
            case (JsonValue, JsonValue) when $"{pattern}" is ['>', .. var name]:
                values[name] = $"{actual}";
                return true;
            default:
                return JsonNode.DeepEquals(pattern, actual);
        }
    }
}
