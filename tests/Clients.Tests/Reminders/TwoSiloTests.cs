using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>The base of tests in which two silos of the service <c>shop</c> share a test server.</summary>
public abstract class TwoSiloTests : IAsyncLifetime
{
    private protected static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private protected static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private protected TimeMachineTestServer Server { get; private set; } = null!;

    private protected BellService Shop { get; private set; } = null!;

    private protected Requests Requests { get; } = new();

    private protected LogLines Log { get; } = new();

    private protected SchedulesClient Schedules => Server.Client.Schedules("orleans-reminders:shop");

    public async ValueTask InitializeAsync() => Server = await TimeMachineTestServer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Server.DisposeAsync();
        Requests.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task StartAsync(Action<ISiloBuilder>? configure = null)
    {
        Shop = await BellService.StartAsync(Server, "shop", Configure, Configure);

        void Configure(ISiloBuilder silo)
        {
            (configure ?? (static one => one.UseTimeMachineReminders()))(silo);
            silo.Services.AddSingleton<ILoggerProvider>(Log);
            Requests.AddTo(silo);
        }
    }

    private protected async Task StopAsync()
    {
        await (Shop?.DisposeAsync() ?? default);
        Shop = null!;
    }

    /// <summary>Returns the methods of the requests for schedules and jobs that an action causes.</summary>
    private protected async Task<string> RequestsOfAsync(Func<Task> action)
    {
        var methods = new ConcurrentQueue<HttpMethod>();
        Requests.Before = request =>
        {
            if (request.RequestUri!.Segments[1] is "schedule/" or "job/")
            {
                methods.Enqueue(request.Method);
            }

            return Task.CompletedTask;
        };
        await action();
        return string.Join(' ', methods);
    }
}
