using System.Text.Json.Nodes;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A real local node, and workers whose processes the test stands for: it holds their lock files.</summary>
[Extended]
public sealed class LocalLeaseTests : IDisposable
{
    private const string Pull = "/route/default/r/pull";
    private const string Extend = "/route/default/r/extend";
    private static readonly RouteSpec Route = RouteSpec.ForWorkers with { Lease = TimeSpan.FromHours(1) };
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-local-").FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_directory, "jobs");

    private string Workers => Path.Combine(Data, "node1", "workers");

    [Fact]
    public async Task Only_the_jobs_of_a_process_that_has_ended_return_also_after_a_restart()
    {
        await using var first = new LocalApplication(Data);
        await first.StartAsync();
        await first.Client.Routes().PutAsync("r", Route, cancellationToken: Token);
        using var killed = await BeginAsync(first, "killed", process: 1, DeliveryMode.AtMostOnce);
        using var withNode = await BeginAsync(first, "with-node", process: 2);
        using var living = await BeginAsync(first, "living", process: 3);
        using var unproven = await BeginAsync(first, "unproven", process: 4);
        File.Delete(Path.Combine(Workers, "4"));

        unproven.Dispose();
        killed.Dispose();
        await WaitForStateAsync(first, "killed", JobState.Unknown);
        await first.StopAsync();
        withNode.Dispose();
        await using var second = new LocalApplication(Data);
        await second.StartAsync();

        await WaitForStateAsync(second, "with-node", JobState.Retrying);
        Assert.Equal(JobState.Running, await StateOfAsync(second, "living"));
        Assert.Equal(JobState.Running, await StateOfAsync(second, "unproven"));
        await second.StopAsync();
    }

    [Fact]
    public async Task An_application_holds_a_file_whose_time_advances_and_deletes_it_when_it_stops()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.Jobs.ScheduleAsync(new Greeting("Ada"), after: TimeSpan.Zero, cancellationToken: Token);
        await application.WaitForGreetingAsync("Ada");

        var file = Assert.Single(Directory.GetFiles(Workers));
        var seen = File.GetLastWriteTimeUtc(file);
        for (var poll = new Poll(); File.GetLastWriteTimeUtc(file) == seen;)
        {
            await poll.PauseAsync("The time of the file stands still.");
        }

        Assert.Throws<IOException>(() => File.OpenHandle(file, share: FileShare.None));
        await application.StopAsync();
        Assert.Empty(Directory.GetFiles(Workers));
    }

    [Fact]
    public async Task A_start_deletes_only_the_schedule_of_a_version_whose_process_has_ended()
    {
        await using var first = new LocalApplication(Data, "Application=shop");
        await first.StartAsync();
        using var living = await DeclareAsync(first, "living", process: 1);
        using var killed = await DeclareAsync(first, "killed", process: 2);
        await first.StopAsync();
        killed.Dispose();

        await using var second = new LocalApplication(Data, "Application=shop");
        await second.StartAsync();

        for (var poll = new Poll(); await second.Client.Schedules("c").GetAsync("killed", Token) is not null;)
        {
            await poll.PauseAsync("The schedule of the killed version stays.");
        }

        Assert.NotNull(await second.Client.Schedules("c").GetAsync("living", Token));
        await second.StopAsync();
    }

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static async Task<JobState> StateOfAsync(LocalApplication application, string id) =>
        (await application.Client.Jobs("c").GetAsync(id, cancellationToken: Token))!.State;

    private static async Task WaitForStateAsync(LocalApplication application, string id, JobState state)
    {
        for (var poll = new Poll(); await StateOfAsync(application, id) != state;)
        {
            await poll.PauseAsync($"The job {id} has not become {state}.");
        }
    }

    /// <returns>The lock of the process that has begun the job.</returns>
    private async Task<IDisposable> BeginAsync(
        LocalApplication application, string id, int process, DeliveryMode mode = DeliveryMode.AtLeastOnce)
    {
        Directory.CreateDirectory(Workers);
        var held = File.OpenHandle(
            Path.Combine(Workers, $"{process}"), FileMode.CreateNew, FileAccess.Write, FileShare.None);
        var job = new JobSpec { Id = id, Route = "r", Delay = TimeSpan.Zero, Meta = "1", Mode = mode };
        await application.Client.Jobs("c").CreateAsync(job, cancellationToken: Token);

        JsonNode? lease = null;
        for (var poll = new Poll(); lease is null;)
        {
            await poll.PauseAsync($"The job {id} was not pulled.");
            lease = (await PostAsync(application, Pull, new { }, process))["jobs"]?.AsArray().FirstOrDefault();
        }

        var extend = new { leases = new[] { (string?)lease["lease"] }, worker = "same-name" };
        for (var poll = new Poll(); ;)
        {
            if ((string?)(await PostAsync(application, Extend, extend, process))["results"]?[0]?["status"] == "held")
            {
                return held;
            }

            await poll.PauseAsync($"The lease of {id} is not held.");
        }
    }

    /// <summary>Declares a schedule as another version of the application, and returns that version's lock.</summary>
    private async Task<IDisposable> DeclareAsync(LocalApplication application, string id, int process)
    {
        await application.Client.Routes().PutAsync("r", Route, cancellationToken: Token);
        var path = Path.Combine(Directory.CreateDirectory(Workers).FullName, $"{process}");
        var held = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.None);
        var schedule = new { collection = "c", id, meta = 1, fields = new { route = "r", cron = "@yearly" } };
        var version = new { instance = id, schedules = new[] { schedule } };
        var result = await PostAsync(application, "/application/default/shop", version, process);
        Assert.Contains("was created", $"{result}", StringComparison.Ordinal);
        return held;
    }

    private async Task<JsonNode> PostAsync(LocalApplication application, string path, object body, int process)
    {
        var key = (await File.ReadAllTextAsync(Path.Combine(Data, "key"), Token)).Trim().Split(' ')[^1];
        using var request = new HttpRequestMessage(HttpMethod.Post, application.Url + path);
        request.Headers.Authorization = new("Bearer", key);
        request.Headers.Add("Time-Machine-Worker-Process", $"{process}");
        request.Content = JsonContent.Create(body);
        using var response = await _http.SendAsync(request, Token);
        return (await response.Content.ReadFromJsonAsync<JsonNode>(Token))!;
    }
}
