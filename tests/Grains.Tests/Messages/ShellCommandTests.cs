using TimeMachine.Grains.Messages;

namespace TimeMachine.Grains.Tests.Messages;

public sealed class ShellCommandTests
{
    [Theory]
    [InlineData("order-7", "order-7", "order-7")]
    [InlineData("", "''", "''")]
    [InlineData("x;y z", "'x;y z'", "\"x;y z\"")]
    [InlineData("{k}a", "'{k}a'", "\"{k}a\"")]
    [InlineData("@a", "'@a'", "\"@a\"")]
    [InlineData("it's $x", @"'it'\''s $x'", "'it''s $x'")]
    [InlineData(@"C:\jobs", @"'C:'\\'jobs'", @"C:\jobs")]
    public void A_value_stays_one_argument(string value, string posix, string windows)
    {
        Assert.Equal($"tm job get {posix}", ShellCommand.Of($"tm job get {value}", isWindows: false));
        Assert.Equal($"tm job get {windows}", ShellCommand.Of($"tm job get {value}", isWindows: true));
    }

    [Fact]
    public void A_value_that_looks_like_an_option_is_none()
    {
        Assert.Equal("tm job get --lane k -- db --all", ShellCommand.Of($"tm job get {"db"} {"--all"} --lane {"k"}"));
        Assert.Equal("tm job get db --lane=-k --all", ShellCommand.Of($"tm job get {"db"} --lane {"-k"} --all"));
    }
}
