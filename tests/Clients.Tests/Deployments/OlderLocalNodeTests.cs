namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>During a rolling update, the local node belongs to an instance of the release before.</summary>
public sealed class OlderLocalNodeTests : DeploymentTestBase
{
    [Fact]
    public async Task The_new_instance_starts_stores_jobs_and_declares_once_its_own_node_has_taken_over()
    {
        using var node = new OlderNode();
        var app = Build(Code(Daily), options =>
        {
            options.Handler = node;
            options.Gate = new();
        });
        var start = app.App.StartAsync();
        await app.RunUntilAsync(() => Task.FromResult(start.IsCompleted));
        await start;

        var jobs = app.App.Services.GetRequiredService<IJobScheduler>();
        Assert.True((await jobs.ScheduleAsync(new Report(), TimeSpan.FromHours(1))).IsCreated);
        Assert.Null(await ScheduleAsync());
        node.IsReplaced = true;

        await app.RunUntilAsync(async () => await ScheduleAsync() is not null);
    }

    private sealed class OlderNode() : DelegatingHandler(new SocketsHttpHandler())
    {
        public bool IsReplaced { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            IsReplaced || !request.RequestUri!.AbsolutePath.StartsWith("/application/", StringComparison.Ordinal)
                ? await base.SendAsync(request, cancellationToken)
                : new(HttpStatusCode.NotFound) { Content = JsonContent.Create(new { error = "No.", code = "E026" }) };
    }
}
