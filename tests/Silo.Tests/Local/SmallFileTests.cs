using TimeMachine.Local;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Damage to the keys, settings and addresses of a local node.</summary>
public sealed class SmallFileTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("time-machine-files-").FullName;
    private readonly List<string> _warnings = [];
    private readonly LocalDirectory _directory;

    public SmallFileTests()
    {
        _directory = new LocalDirectory(_path);
        _directory.Prepare(_warnings.Add);
        Directory.CreateDirectory($"{_path}/node1");
    }

    public static TheoryData<string> Damages => ["missing", "empty", "half", "zeros", "noise", "flipped"];

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_API_key_is_replaced(string damage)
    {
        FileDamage.Apply(_directory.KeyFile, damage);

        var key = _directory.Prepare(_warnings.Add);

        Assert.Equal(43, key.Length);
        Assert.Equal($"Authorization: Bearer {key}\n", File.ReadAllText(_directory.KeyFile));
        Assert.Equal(damage == "missing" ? 0 : 1, _warnings.Count);
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_encryption_key_is_kept_and_replaced_with_a_warning(string damage)
    {
        FileDamage.Apply($"{_path}/encryption.key", damage);

        _directory.Prepare(_warnings.Add);

        Assert.Equal(32, Convert.FromBase64String(File.ReadAllText($"{_path}/encryption.key")).Length);
        Assert.Contains("add your saved key", Assert.Single(_warnings));
        Assert.Equal(damage == "missing" ? 0 : 1, Directory.GetFiles(_path, "encryption.key.*.damaged").Length);
    }

    [Fact]
    public void The_intact_lines_of_the_encryption_key_stay()
    {
        var key = File.ReadAllText($"{_path}/encryption.key");
        File.WriteAllText($"{_path}/encryption.key", $"damaged\r\n{key}\r\n");

        _directory.Prepare(_warnings.Add);

        Assert.Equal(key, File.ReadAllText($"{_path}/encryption.key"));
    }

    [Fact, Extended]
    public void A_link_to_an_empty_secret_is_not_replaced_by_a_new_encryption_key()
    {
        Suite.Require(!OperatingSystem.IsWindows(), "Links need a privilege on Windows.");
        File.Delete($"{_path}/encryption.key");
        File.WriteAllText($"{_path}/secret", "");
        File.CreateSymbolicLink($"{_path}/encryption.key", $"{_path}/secret");

        Assert.Throws<IOException>(() => _directory.Prepare(_warnings.Add));

        Assert.NotNull(new FileInfo($"{_path}/encryption.key").LinkTarget);
    }

    [Fact]
    public void The_saved_settings_have_none_that_an_older_tm_would_refuse()
    {
        var saved = new SavedSettings(_directory);

        saved.Write(new Dictionary<string, string>
        {
            ["Backup:Directory"] = "/backups",
            ["Node:AllowUnsafeDisk"] = "true",
            ["Node:VNodes"] = "8",
        });

        Assert.Equal(["Node:VNodes"], saved.Read().Keys);
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public void The_settings_survive_the_damage_of_one_file(string damage)
    {
        var settings = new Dictionary<string, string> { ["Api:Links:Logs"] = "a=b\n", ["Node:VNodes"] = "1024" };
        var saved = new SavedSettings(_directory);
        foreach (var file in new[] { "settings", "settings.copy" })
        {
            saved.Write(settings);

            FileDamage.Apply($"{_path}/{file}", damage);

            Assert.Equal(settings, saved.Read());
        }
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_address_names_no_port(string damage)
    {
        _directory.Publish(LocalDirectory.UrlOf(40_000));

        FileDamage.Apply($"{_path}/address", damage);

        Assert.Null(_directory.ReadPublishedPort());
        _directory.Withdraw();
        Assert.Null(_directory.ReadLastPort());
    }
}
