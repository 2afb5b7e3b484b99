using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class DeprecatedCommandsTests
{
    [Theory]
    [InlineData("new-key", 0, "key: ", "tm key generate")]
    [InlineData("inspect no-such-log", 1, "There is no directory", "tm node inspect")]
    [InlineData("verify no-such-log", 1, "There is no directory", "tm node verify")]
    [InlineData("encryption-key --config no-such-file", 2, "", "tm node encryption-key")]
    public async Task An_old_command_runs_and_names_its_successor_outside_the_standard_output(
        string command, int status, string start, string successor)
    {
        await using var output = new StringWriter();
        await using var errors = new StringWriter();

        Assert.Equal(status, await DeprecatedCommands.RunAsync(command.Split(' '), output, errors));

        Assert.StartsWith(start, output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("deprecated", output.ToString(), StringComparison.Ordinal);
        Assert.Contains($"is deprecated. Use '{successor}'.", errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_are_no_command() =>
        Assert.Null(await DeprecatedCommands.RunAsync(["--config", "verify"], TextWriter.Null, TextWriter.Null));
}
