using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Tests.Configuration;

/// <summary>A node whose settings have no key.</summary>
public sealed class FirstKeyTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("time-machine-key-").FullName;

    private string File => Path.Combine(_path, "data", FirstKey.FileName);

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Fact]
    public void It_makes_a_key_once_and_accepts_only_that_one()
    {
        var (first, again) = (Settings(), Settings());

        Assert.Equal(File, FirstKey.AddTo(first));
        Assert.Equal(File, FirstKey.AddTo(again));

        var header = System.IO.File.ReadAllText(File).Trim();
        Assert.StartsWith("Authorization: Bearer ", header, StringComparison.Ordinal);
        Assert.Equal(NewKey.HashOf(header.Split(' ')[2]), Assert.Single(first.Api.Keys).Sha256);
        Assert.Equal(first.Api.Keys[0].Sha256, Assert.Single(again.Api.Keys).Sha256);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Authorization: Bearer \n")]
    public void It_replaces_a_file_without_a_key(string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        System.IO.File.WriteAllText(File, text);

        FirstKey.AddTo(Settings());

        Assert.True(System.IO.File.ReadAllText(File).Length > 40);
    }

    [Fact]
    public void It_does_not_overwrite_a_file_with_other_content()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        System.IO.File.WriteAllText(File, "a-key-without-its-header");

        Assert.Throws<IOException>(() => FirstKey.AddTo(Settings()));

        Assert.Equal("a-key-without-its-header", System.IO.File.ReadAllText(File));
    }

    [Fact]
    public void It_makes_none_if_requests_need_none()
    {
        var settings = Settings("--Api:AllowAnonymous=true");

        Assert.Null(FirstKey.AddTo(settings));

        Assert.Empty(settings.Api.Keys);
        Assert.False(System.IO.File.Exists(File));
    }

    private SiloSettings Settings(params string[] more) => SettingsReader.Read(
        [$"--Node:DataDirectory={Path.Combine(_path, "data")}", .. more], new Dictionary<string, string>());
}
