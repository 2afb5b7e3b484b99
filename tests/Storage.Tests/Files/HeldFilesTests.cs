using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.Tests.Files;

/// <summary>A scanner holds a file. tests/Platforms/other-platforms.sh has a real one under Wine.</summary>
public sealed class HeldFilesTests
{
    private const int SharingViolation = unchecked((int)0x8007_0020);
    private int _waitedMs;

    [Theory]
    [InlineData(0x8007_0020)]
    [InlineData(0x8007_0005)]
    [InlineData(0x8007_0091)]
    [InlineData(0x8007_04C8)]
    public void An_operation_succeeds_soon_after_the_scanner_has_closed_the_file(uint code)
    {
        var result = Retry(() => _waitedMs < 300 ? throw new IOException("held", (int)code) : "done", isWindows: true);

        Assert.Equal("done", result);
        Assert.InRange(_waitedMs, 300, 400);
    }

    [Fact]
    public void A_refused_access_is_repeated_only_on_Windows()
    {
        Assert.Throws<UnauthorizedAccessException>(() => Retry(Rename, isWindows: false));
        Assert.Equal("done", Retry(Rename, isWindows: true));

        string Rename() => _waitedMs < 300 ? throw new UnauthorizedAccessException() : "done";
    }

    [Fact]
    public void The_caller_gets_the_error_if_the_file_stays_held()
    {
        var held = new IOException("held", SharingViolation);

        var error = Assert.Throws<IOException>(() => Retry(() => throw held, isWindows: true));

        Assert.Same(held, error);
        Assert.Equal(HeldFiles.WaitMsMax, _waitedMs);
    }

    [Theory]
    [InlineData(0x8007_0070, true)]
    [InlineData(0x8007_0002, true)]
    [InlineData(5, false)]
    [InlineData(28, false)]
    public void Other_errors_of_the_disk_are_reported_at_once(uint code, bool isWindows)
    {
        Assert.Throws<IOException>(() => Retry(() => throw new IOException("failed", (int)code), isWindows));

        Assert.Equal(0, _waitedMs);
    }

    [Fact]
    public void A_file_that_is_really_locked_opens_once_it_is_free()
    {
        var path = Path.GetTempFileName();
        using var scanner = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.None);

        HeldFiles.Retry(() => File.OpenWrite(path), OperatingSystem.IsWindows(), _ => scanner.Dispose()).Dispose();

        File.Delete(path);
        Assert.False(scanner.CanRead);
    }

    private string Retry(Func<string> operation, bool isWindows) =>
        HeldFiles.Retry(operation, isWindows, pauseMs => _waitedMs += pauseMs);
}
