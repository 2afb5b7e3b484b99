using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using TimeMachine.Grains.Delivery;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The commands of the tutorial for webhooks do what it says, with each of its recipients.</summary>
[Extended]
public sealed partial class WebhookTutorialTests(TutorialNode node) : IClassFixture<TutorialNode>
{
    private const string TutorialUrl = "http://127.0.0.1:9100/carts";

    private static readonly string Tutorial =
        File.ReadAllText(Path.Combine(Repository.Root, "docs", "webhook-tutorial.md"));

    [Theory]
    [InlineData("dotnet")]
    [InlineData("node")]
    [InlineData("python3")]
    public async Task The_commands_of_the_tutorial_bring_one_reminder_to_the_screen(string program)
    {
        using var recipient = await TutorialRecipient.StartAsync(Tutorial, program);
        using var tm = new TmShell(node.Url);
        var examples = Example().Matches(Tutorial);

        foreach (Match example in examples)
        {
            var output = await tm.OutputAsync(example.Groups["command"].Value
                .Replace(" shop ", $" shop-{program} ", StringComparison.Ordinal)
                .Replace(TutorialUrl, recipient.Url, StringComparison.Ordinal));

            Assert.Equal(Varying().Replace(example.Groups["output"].Value, ""), Varying().Replace(output, ""));
        }

        await recipient.WaitForReminderAsync("Ada");
        Assert.Contains(Assert.Single(recipient.Reminders), Tutorial, StringComparison.Ordinal);
        Assert.Equal(5, examples.Count);
    }

    [Theory]
    [InlineData("dotnet")]
    [InlineData("node")]
    [InlineData("python3")]
    public async Task A_recipient_refuses_wrong_and_old_signatures_and_ignores_duplicates(string program)
    {
        using var recipient = await TutorialRecipient.StartAsync(Tutorial, program);
        var key = Convert.FromBase64String(recipient.Secret["whsec_".Length..]);
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

        Assert.Equal(HttpStatusCode.NoContent, await SendAsync(recipient.Url, key, "first", now));
        Assert.Equal(HttpStatusCode.NoContent, await SendAsync(recipient.Url, key, "first", now + 1));
        Assert.Equal(HttpStatusCode.Unauthorized, await SendAsync(recipient.Url, [1, .. key], "forged", now));
        Assert.Equal(HttpStatusCode.Unauthorized, await SendAsync(recipient.Url, key, "old", now - 330));
        Assert.Equal(HttpStatusCode.NoContent, await SendAsync(recipient.Url, key, "last", now));

        await recipient.WaitForReminderAsync("last");
        Assert.Equal(["remind first of cart 1", "remind last of cart 1"], recipient.Reminders);
    }

    /// <summary>Sends a webhook whose customer is its id, signed as the nodes do it.</summary>
    private static async Task<HttpStatusCode> SendAsync(string url, byte[] key, string id, long signedAt)
    {
        var body = Encoding.UTF8.GetBytes($$"""{"cart":1,"customer":"{{id}}"}""");
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ByteArrayContent(body) };
        request.Headers.Add("Time-Machine-Collection", "carts");
        request.Headers.Add("Time-Machine-Attempt", "1");
        request.Headers.Add("Time-Machine-Trigger-Time", "1");
        request.Headers.Add("Time-Machine-Fence", "1");
        request.Headers.Add("webhook-id", id);
        request.Headers.Add("webhook-timestamp", signedAt.ToString(CultureInfo.InvariantCulture));
        request.Headers.Add("webhook-signature", "v1,b3RoZXI= " + WebhookSignature.Of([key], id, signedAt, body));
        using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }

    /// <summary>The values that differ from run to run.</summary>
    [GeneratedRegex("(?<=^(version|trigger_time) +)[^ ]+$", RegexOptions.Multiline)]
    private static partial Regex Varying();

    [GeneratedRegex(@"```\ndeploy/tm (?<command>[^`]*)```\n\n```text\n(?<output>[^`]*)```")]
    private static partial Regex Example();
}
