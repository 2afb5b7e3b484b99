using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>A single node whose jobs and SQLite file are on a disk without a free byte.</summary>
[Extended]
public sealed class FullDiskTests : IDisposable
{
    private const string InHealth = "the disk of its file is full";
    private readonly NodePlace _place = new();
    private readonly NodeProbe _probe;

    public FullDiskTests() => _probe = new NodeProbe(_place.Url);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Folder => Path.Combine(_place.Path, _place.Name);

    private string InLog => $"The disk of '{Folder}/cluster.db' is full.";

    public void Dispose()
    {
        _probe.Dispose();
        _place.Dispose();
    }

    [Fact]
    public async Task A_shared_node_restarts_again_and_again_and_sends_and_cancels_its_jobs()
    {
        const int RestartCount = 3;
        using var disk = await SmallDisk.MountAsync(Folder, mib: 48);
        using (var first = await StartAsync(disk))
        {
            await _probe.SendPatientlyAsync(HttpMethod.Put, "/route/shop/work", """{"type":"pull"}""");
            for (var number = 0; number < RestartCount; number++)
            {
                await PutAsync($"due-{number}", delayMs: 0);
                await PutAsync($"later-{number}", delayMs: 86_400_000);
            }

            await disk.FillAsync();
            await first.KillTreeAsync();
        }

        for (var number = 0; number < RestartCount; number++)
        {
            await disk.FillAsync();
            using var node = await StartAsync(disk);

            await node.WaitForOutputAsync(InLog);
            await _probe.WaitForAsync("/cluster/health", () => node.HasEnded, InHealth);
            await _probe.WaitForAsync("/cluster/nodes/node1/may-stop", () => node.HasEnded, "unavoidable\":true");
            await WaitForDueJobAsync();
            Assert.Contains("won", await _probe.SendPatientlyAsync(HttpMethod.Delete, JobOf($"later-{number}"), null));
            await node.KillTreeAsync();
        }
    }

    [Fact]
    public async Task A_running_node_names_the_full_disk_until_there_is_room()
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 48);
        using var node = await StartAsync(disk);

        await disk.FillAsync();
        for (var poll = new Poll(); !(await _probe.GetAsync("/cluster/health")).Text.Contains(InHealth);)
        {
            // SQLite frees its temporary files after each use.
            await disk.FillAsync();
            await poll.PauseAsync(node.Output);
        }

        await node.WaitForOutputAsync(InLog);
        disk.Free();
        await _probe.WaitForAsync("/cluster/health", () => node.HasEnded, "\"status\":\"green\"");
    }

    [Fact]
    public async Task A_node_without_a_reserve_ends_with_status_5_and_names_the_disk()
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 48);
        await disk.FillAsync();

        using var node = Run(disk);

        Assert.Equal(SiloProcess.StorageFull, await node.StatusAsync());
        Assert.Contains(InLog, node.Output);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_local_node_restarts_and_runs_jobs(bool isPlanLost)
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 160);
        var records = Path.Combine(_place.Path, "records");
        var command = CommandOfApplication(records);
        using (var first = disk.Run(command))
        {
            await WaitForJobAsync(first, records);
            for (var poll = new Poll(); !File.Exists(disk.PathOf("node1/data/cluster"));)
            {
                await poll.PauseAsync("The node has not written its copy of the plan.");
            }

            await KillAsync(first);
        }

        if (isPlanLost)
        {
            File.Delete(disk.PathOf("cluster.plan"));
        }

        await disk.FillAsync();
        File.Delete(records + ".ran");
        using var second = disk.Run(command);

        await WaitForJobAsync(second, records);
        await second.WaitForOutputAsync($"The disk of '{Folder}' is full.");
        using var published = disk.Run(["test", "-s", $"{Folder}/address"]);
        Assert.Equal(0, await published.StatusAsync());
    }

    [Fact]
    public async Task A_local_node_is_degraded_while_its_log_could_not_grow_to_full_size()
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 40);
        var records = Path.Combine(_place.Path, "records");
        using var application = disk.Run([.. CommandOfApplication(records), $"Health={records}.health"]);

        await WaitForJobAsync(application, records);

        Assert.StartsWith("Degraded: The disk is full", await File.ReadAllTextAsync(records + ".health", Token));
    }

    [Theory]
    [InlineData("/backup/record", null)]
    [InlineData("/cluster/configure", """{"vnodes":8,"replicas":2}""")]
    public async Task A_local_node_names_the_full_disk_when_it_cannot_change_its_plan(string path, string? json)
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 160);
        var records = Path.Combine(_place.Path, "records");
        using var application = disk.Run(CommandOfApplication(records));
        await WaitForJobAsync(application, records);
        await disk.FillAsync();

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var address = (await File.ReadAllTextAsync(disk.PathOf("address"), Token)).Trim();
        var key = (await File.ReadAllTextAsync(disk.PathOf("key"), Token)).Trim().Split(' ')[^1];
        http.DefaultRequestHeaders.Authorization = new("Bearer", key);
        using var body = json is null ? null : new StringContent(json, null, "application/json");
        using var response = await http.PostAsync(new Uri(address + path), body, Token);

        Assert.Contains("\"E019\"", await response.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task A_local_node_converts_its_SQLite_file_once_there_is_room()
    {
        using var disk = await SmallDisk.MountAsync(Folder, mib: 160);
        var old = Path.Combine(UnpackedDirectory.Create("75a6e5d0-application.tar.gz", _place.Path), "jobs");
        using var copy = disk.Run("cp", "-r", $"{old}/.", Folder);
        Assert.Equal(0, await copy.StatusAsync());
        File.Delete(disk.PathOf("cluster.db-reserve"));
        var records = Path.Combine(_place.Path, "records");
        var command = CommandOfApplication(records);

        await disk.FillAsync();
        using (var first = disk.Run(command))
        {
            await first.WaitForOutputAsync($"The disk of '{Folder}' is full.");
            await KillAsync(first);
        }

        Assert.True(File.Exists(disk.PathOf("cluster.db")));
        disk.Free();
        File.Delete(records + ".ran");
        using var second = disk.Run(command);
        await WaitForJobAsync(second, records);

        Assert.Empty(Directory.GetFiles(disk.PathOf(""), "cluster.db*"));
    }

    private static string JobOf(string id) => $"/job/shop/orders/{id}";

    private static async Task WaitForJobAsync(ChildProcess application, string records)
    {
        for (var poll = new Poll(); !File.Exists(records + ".ran");)
        {
            Assert.False(application.HasEnded, application.Output);
            await poll.PauseAsync(application.Output);
        }
    }

    /// <summary>A full disk has no room for a new address, so the port must be free at the next start too.</summary>
    private string[] CommandOfApplication(string records) =>
    [
        "dotnet", typeof(FullDiskTests).Assembly.Location, BusyApplication.Option, Folder, records,
        $"TimeMachine:LocalNode:Listen:RestPort={FreePorts.First()}",
    ];

    private async Task KillAsync(ChildProcess application)
    {
        await application.KillTreeAsync();
        for (var poll = new Poll(); LocalApplication.NodesOf(Folder).Count > 0;)
        {
            await poll.PauseAsync("The node has not ended.");
        }
    }

    private Task<string> PutAsync(string id, int delayMs) =>
        _probe.SendPatientlyAsync(HttpMethod.Put, JobOf(id), $$"""{"delay_ms":{{delayMs}},"route":"work"}""");

    private async Task WaitForDueJobAsync()
    {
        for (var poll = new Poll(); ;)
        {
            var text = await _probe.PostAsWorkerAsync("/route/shop/work/pull", """{"max":1,"wait_ms":1000}""");
            if (text.Contains("due-", StringComparison.Ordinal))
            {
                return;
            }

            await poll.PauseAsync(text);
        }
    }

    private ChildProcess Run(SmallDisk disk) => disk.Run(
    [
        "dotnet", Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll"), .. _place.Args("--Node:Replicas=1"),
    ]);

    private async Task<ChildProcess> StartAsync(SmallDisk disk)
    {
        var node = Run(disk);
        try
        {
            await _probe.WaitForAsync("/readyz", () => node.HasEnded);
            return node;
        }
        catch (Xunit.Sdk.FalseException failure)
        {
            node.Dispose();
            throw new InvalidOperationException(node.Output, failure);
        }
    }
}
