using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Client;
using TimeMachine.Testing.Node;

namespace TimeMachine.Testing;

/// <summary>A node for tests. It runs the product's own log, state machines, triggering and REST interface in memory.
/// Its time passes, and it sends jobs, only during <see cref="AdvanceAsync"/>.</summary>
public sealed class TimeMachineTestServer : IAsyncDisposable
{
    private readonly MemoryCluster _cluster;
    private readonly WebApplication _rest;
    private readonly TimeMachineClient _ofWorkers;
    private readonly ConcurrentQueue<Declarations> _connected = [];

    private TimeMachineTestServer(MemoryCluster cluster, WebApplication rest)
    {
        (_cluster, _rest) = (cluster, rest);
        Url = rest.Urls.Single();
        Client = new TimeMachineClient(Configure(new TimeMachineOptions()));
        var inMemory = Configure(new TimeMachineOptions());
        inMemory.Handler = new MemoryTransport(rest);
        _ofWorkers = new TimeMachineClient(inMemory);
    }

    /// <summary>The clock. Give it to the application too. If you advance it directly, jobs become late: they are sent
    /// during the next <see cref="AdvanceAsync"/>.</summary>
    public FakeTimeProvider Time => _cluster.Time;

    /// <summary>The address of the REST interface, on a free port of this machine. It needs no API key.</summary>
    public string Url { get; }

    /// <summary>A client of this test server.</summary>
    public TimeMachineClient Client { get; }

    /// <summary>A copy of the list of all attempts so far, of webhooks and of workers, in order.</summary>
    public IReadOnlyList<Delivery> Deliveries => _cluster.Sender.Log.Copy();

    /// <summary>Starts a test server. Until you set a recipient, it accepts each webhook itself.</summary>
    /// <param name="time">The clock, which must not advance by itself. It is moved to a whole millisecond. By
    /// default, it shows 2030-01-01 in UTC.</param>
    /// <exception cref="ArgumentException">The clock advances by itself.</exception>
    public static async Task<TimeMachineTestServer> StartAsync(FakeTimeProvider? time = null)
    {
        time ??= new FakeTimeProvider(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        if (time.AutoAdvanceAmount != TimeSpan.Zero)
        {
            throw new ArgumentException("AutoAdvanceAmount must be zero.", nameof(time));
        }

        // Trigger times are rounded up to whole milliseconds. Between two, an advance would end just before its job.
        var justBeforeNext = time.GetUtcNow().AddTicks(TimeSpan.TicksPerMillisecond - 1);
        time.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(justBeforeNext.ToUnixTimeMilliseconds()));
        var cluster = new MemoryCluster(time);
        var rest = await RestHost.StartAsync(cluster.Grains, time).ConfigureAwait(false);
        return new TimeMachineTestServer(cluster, rest);
    }

    /// <summary>Makes an application use this test server and its clock. Call it after <c>AddTimeMachine</c>. An
    /// application without a webhook secret gets one. Its workers and its outbox no longer run by themselves: see
    /// <see cref="ConnectWorkersAsync"/>.</summary>
    public void AddTo(IServiceCollection services) => services
        .Replace(ServiceDescriptor.Singleton<TimeProvider>(Time))
        .AddSingleton(_cluster.Applications)
        .PostConfigure<TimeMachineOptions>(options => Configure(options));

    /// <summary>Sends webhooks to an application, and creates the routes of its job types with its secrets.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="http">A client of the application, with its base address.</param>
    /// <param name="path">The path of <c>MapTimeMachineWebhooks</c>.</param>
    public async Task ConnectAsync(IServiceProvider services, HttpClient http, string path)
    {
        ArgumentNullException.ThrowIfNull(http?.BaseAddress);
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        var route = new RouteSpec
        {
            WebhookUrl = new Uri(http.BaseAddress, path).AbsoluteUri,
            Secrets = [.. options.WebhookSecrets],
        };
        var (routes, declared) = (Client.Routes(options.Database), await DeclareAsync(services).ConfigureAwait(false));
        var pulled = services.GetServices<RegisteredWorker>().Select(static worker => worker.Route);
        foreach (var id in services.GetRequiredService<JobTypes>().All.Select(static type => type.Route).Except(pulled))
        {
            if (!declared.Contains(id))
            {
                await routes.PutAsync(id, route).ConfigureAwait(false);
            }
            else if (await routes.GetAsync(id).ConfigureAwait(false) is { Spec.Type: not "pull" })
            {
                await routes.PatchAsync(id, route).ConfigureAwait(false);
            }
        }

        DeliverTo(http.SendAsync);
        await ConnectWorkersAsync(services).ConfigureAwait(false);
    }

    /// <summary>Creates the pull routes of an application's workers, and runs their handlers during
    /// <see cref="AdvanceAsync"/>, one job after the other. It also creates the routes and schedules that the
    /// application declares, and connects its outbox. <see cref="ConnectAsync"/> includes this.</summary>
    /// <remarks>Connecting a second version of an application is a deployment: the options and schedules that it no
    /// longer declares are removed.</remarks>
    /// <param name="services">The application's services. Its host need not run.</param>
    public async Task ConnectWorkersAsync(IServiceProvider services)
    {
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        var database = options.Database;
        var declared = await DeclareAsync(services).ConfigureAwait(false);
        foreach (var registered in options.RunsJobs ? services.GetServices<RegisteredWorker>() : [])
        {
            if (!declared.Contains(registered.Route))
            {
                await Client.Routes(database).PutAsync(registered.Route, RouteSpec.ForWorkers).ConfigureAwait(false);
            }

            var (worker, handler) = registered.Create(services);
            var route = Core.Jobs.RouteKey.Of(database, registered.Route);
            var calls = worker.Parts.Calls.On(_ofWorkers.Connection);
            _cluster.Workers[route] = token => worker.RunOneAsync(WithRecordedExceptions(handler), calls, token);
        }

        foreach (var outbox in services.GetServices<ISteppedOutbox>())
        {
            _cluster.Applications.Outboxes.TryAdd(outbox, true);
        }

        if (services.GetService<Declarations>() is { } declarations)
        {
            await declarations.ApplyAllAsync(CancellationToken.None).ConfigureAwait(false);
            await declarations.RunRoundAsync(TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Passes all further webhooks to a function, whatever the address of their route.</summary>
    public void DeliverTo(Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> recipient) =>
        _cluster.Sender.Recipient = recipient ?? throw new ArgumentNullException(nameof(recipient));

    /// <summary>Responds to all further webhooks with a status, for example to test an outage.</summary>
    public void RespondWith(HttpStatusCode status) =>
        DeliverTo((_, _) => Task.FromResult(new HttpResponseMessage(status)));

    /// <summary>Advances the clock. It stops at each due job, sends it, and waits for the response. So handlers run one
    /// after the other, see the time at which their job is sent, and may schedule further jobs. Outboxes are flushed
    /// first, and after each job.</summary>
    /// <remarks>The clock stands still while a handler runs. A handler that waits for this clock never ends.</remarks>
    /// <exception cref="InvalidOperationException">Another call is still running.</exception>
    public Task AdvanceAsync(TimeSpan by, CancellationToken cancellationToken = default) =>
        _cluster.AdvanceAsync(by, cancellationToken);

    /// <summary>Stops the test server. Its jobs are lost.</summary>
    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        _ofWorkers.Dispose();
        await _rest.DisposeAsync().ConfigureAwait(false);
        _cluster.Dispose();
    }

    /// <summary>Creates the routes that an application declares, and returns their ids. A put would reset their
    /// settings.</summary>
    private async Task<HashSet<string>> DeclareAsync(IServiceProvider services)
    {
        if (services.GetService<Declarations>() is { } declarations)
        {
            await declarations.SucceedAsync(_connected).ConfigureAwait(false);
            _connected.Enqueue(declarations);
            await declarations.WaitForRoutesAsync(CancellationToken.None).ConfigureAwait(false);
        }

        return [.. ImpliedRoute.AllOf(services.GetServices<Declaration>()).Select(static route => route.Id)];
    }

    /// <summary>A report has only the text of an exception, but a test may need the exception itself.</summary>
    private JobHandler WithRecordedExceptions(JobHandler handler) => async (job, token) =>
    {
        try
        {
            return await handler(job, token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _cluster.Sender.Log.NoteException(job.Lease, error);
            throw;
        }
    };

    /// <summary>Switches retries off: no time passes during a call, so a retry would get the same response.</summary>
    private TimeMachineOptions Configure(TimeMachineOptions options)
    {
        options.Urls.Clear();
        options.Urls.Add(Url);
        if (options.WebhookSecrets.Count == 0)
        {
            options.WebhookSecrets.Add("whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        }

        (options.ApiKey, options.Handler) = (null, null);
        options.Proxy = null;
        options.TokenProvider = null;
        (options.RetryFor, options.TryTimeout) = (TimeSpan.Zero, TimeSpan.FromHours(1));
        return options;
    }
}
