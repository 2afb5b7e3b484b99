using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Access;

/// <summary>Reads cost no more with many keys than they must.</summary>
public sealed class ManyKeysTests : IAsyncLifetime
{
    private const int KeyCount = 600;
    private readonly List<ApiKeyReply> _keys = [];
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync(Keys.Options());
        for (var number = 0; number < KeyCount; number++)
        {
            _keys.Add(await CreateAsync($"tenant-{number:000}"));
        }
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_separate_process_fetches_no_keys_while_none_changes_and_few_after_a_change()
    {
        var fetched = new List<int>();
        _host.Grains.OnKeys = reply => fetched.Add(reply.Keys.Length);

        int[] before = [await StatusOfAsync(_keys[0]), await StatusOfAsync(_keys[0])];
        var added = await CreateAsync("added");
        await _host.Cluster.Grains.Keys().DeleteAsync(_keys[0].Key!.Id);
        int[] after = [await StatusOfAsync(added), await StatusOfAsync(_keys[0]), await StatusOfAsync(_keys[1])];

        Assert.Equal([200, 200, 200, 401, 200], [.. before, .. after]);
        Assert.Equal([KeyCount, 0, fetched[2], 0, 0], fetched);
        Assert.InRange(fetched[2], 1, KeyCount / 10);
    }

    [Fact]
    public async Task A_backup_has_each_key_once()
    {
        var pages = new List<BackupReply>();
        do
        {
            pages.Add(await _host.Cluster.Grains.Backups().ReadAsync(cursor: pages.LastOrDefault()?.Cursor));
        }
        while (pages[^1].Cursor is not null);

        Assert.Equal(KeyCount, pages.Where(static page => page.Kind == "keys").Sum(static page => page.Count));
    }

    private Task<ApiKeyReply> CreateAsync(string name) =>
        _host.Cluster.Grains.Keys().CreateAsync(new ApiKeySpec { Name = name, Scopes = ["read:shop"] });

    private async Task<int> StatusOfAsync(ApiKeyReply key)
    {
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        return (await _host.SendAsync("GET", "/route/shop", null, Keys.Header(key.Secret!))).Status;
    }
}
