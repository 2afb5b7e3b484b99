namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Lets a test change, delay or fail the requests of a silo.</summary>
internal sealed class Requests() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    public Func<HttpRequestMessage, Task> Before { get; set; } = static _ => Task.CompletedTask;

    public void AddTo(ISiloBuilder silo) =>
        silo.Services.PostConfigure<TimeMachineOptions>(options => options.Handler = this);

    /// <summary>Runs an action once, before one of the next changes. The first one has the number 1.</summary>
    public void BeforeChange(int number, Func<Task> action) => Before = request =>
        request.Method != HttpMethod.Get && Interlocked.Decrement(ref number) == 0 ? action() : Task.CompletedTask;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        await Before(request).WaitAsync(cancellationToken);
        return await base.SendAsync(request, cancellationToken);
    }
}
