using TimeMachine.Orleans;

var builder = Host.CreateApplicationBuilder(args);
builder.UseOrleans(silo => silo.UseLocalhostClustering(builder.Configuration.GetValue("Port", 11111), gatewayPort: 0)
    .AddTimeMachine().AddGrainJob<PaymentTimeout>());
using var host = builder.Build();
await host.StartAsync();
await host.Services.GetRequiredService<IGrainFactory>().GetGrain<IOrder>(42).PlaceAsync();
await host.WaitForShutdownAsync();

[GenerateSerializer] public record PaymentTimeout(string Reason);
public interface IOrder : IGrainWithIntegerKey, IGrainWithJobs<PaymentTimeout> { Task PlaceAsync(); }

public class Order : Grain, IOrder
{
    public Task PlaceAsync() => this.SetJobAsync(new PaymentTimeout("not paid"), TimeSpan.FromSeconds(1));

    public Task ReceiveJobAsync(PaymentTimeout job, GrainJobAttempt attempt, CancellationToken token) =>
        Console.Out.WriteLineAsync($"order {this.GetPrimaryKeyLong()} was {job.Reason}");
}
