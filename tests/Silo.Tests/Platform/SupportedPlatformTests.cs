using System.Runtime.InteropServices;
using TimeMachine.Local;

namespace TimeMachine.Silo.Tests.Platform;

public sealed class SupportedPlatformTests
{
    [Theory]
    [InlineData("win-x86", true, Architecture.X86)]
    [InlineData("linux-arm", true, Architecture.Arm)]
    [InlineData("linux-s390x", true, Architecture.S390x)]
    [InlineData("freebsd-x64", false, Architecture.X64)]
    public void An_unsupported_platform_is_named_with_a_remedy(string platform, bool isKnown, Architecture processor)
    {
        var refusal = Assert.Throws<IOException>(() => SupportedPlatform.Require(platform, isKnown, processor));

        Assert.StartsWith($"A node cannot run on {platform}. It needs a 64-bit process", refusal.Message);
    }

    [Fact]
    public void This_machine_and_arm64_are_supported()
    {
        Assert.Null(Record.Exception(SupportedPlatform.Require));
        Assert.Null(Record.Exception(() => SupportedPlatform.Require("osx-arm64", true, Architecture.Arm64)));
    }
}
