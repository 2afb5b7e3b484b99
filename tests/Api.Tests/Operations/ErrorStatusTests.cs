using System.Reflection;
using System.Text.RegularExpressions;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The HTTP status of each error code.</summary>
public sealed partial class ErrorStatusTests(SharedHost shared) : IClassFixture<SharedHost>
{
    private const string Body = """{"delay_ms":1,"route":"hook","meta":1}""";
    private readonly ApiHost _host = shared.Host;

    public static TheoryData<string> Codes =>
    [
        .. typeof(ErrorCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(code => (string)code.GetRawConstantValue()!),
    ];

    [Theory]
    [MemberData(nameof(Codes))]
    public async Task Every_code_has_the_status_that_its_page_names(string code)
    {
        _host.Grains.Refusal = new ErrorReply(code, "Refused.");

        var answer = await _host.SendAsync("POST", ApiHost.Collection, Body);

        var page = await File.ReadAllTextAsync(
            Path.Combine(Repository.Root, "docs", "errors", code + ".md"), TestContext.Current.CancellationToken);
        Assert.Equal((code, ErrorMessages.StatusOf(code)), (answer.Code, answer.Status));
        Assert.Equal(int.Parse(StatusLine().Match(page).Groups[1].Value, null), answer.Status);
        Assert.True(answer.Status is (>= 400 and <= 501) or 503 or 507);
        Assert.Equal(answer.Status is 429 or 503, answer.Headers.ContainsKey("Retry-After"));
    }

    [GeneratedRegex(@"^HTTP status (\d+)\.$", RegexOptions.Multiline)]
    private static partial Regex StatusLine();
}
