using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using TimeMachine.Api.Hosting;

namespace TimeMachine.Api.Tests.Hosting;

/// <summary>Orleans does not retry once the process is stopping. It throws the error of the try that was running.
/// </summary>
public sealed class StopDuringSearchTests
{
    [Fact]
    public async Task A_stop_during_a_try_to_connect_is_a_clean_stop() =>
        Assert.Equal(ApiProcess.Stopped, await RunAsync(isStopped: true));

    [Fact]
    public async Task Without_a_stop_the_error_is_not_hidden() =>
        await Assert.ThrowsAsync<ConnectionFailedException>(() => RunAsync(isStopped: false));

    private static Task<int> RunAsync(bool isStopped)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHostedService(
            services => new FailingClient(isStopped ? services.GetRequiredService<IHostApplicationLifetime>() : null));
        return ApiProcess.RunAsync(builder.Build());
    }

    private sealed class FailingClient(IHostApplicationLifetime? stopped) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            stopped?.StopApplication();
            throw new ConnectionFailedException("Unable to connect.");
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
