using Auctions;
using TimeMachine.Client;
using TimeMachine.Orleans;

var builder = WebApplication.CreateBuilder(args);
builder.UseOrleans(silo =>
{
    silo.UseLocalhostClustering(builder.Configuration.GetValue("Port", 11111), gatewayPort: 0);
    silo.AddMemoryGrainStorageAsDefault();
    silo.AddTimeMachine().UseLocalNode("data/jobs").AddGrainJob<Close>();
});
var app = builder.Build();

app.MapPost("/{lot}/{price}", (string lot, int price, IGrainFactory grains) =>
    grains.GetGrain<IAuction>(lot).BidAsync(price));
app.MapGet("/{lot}", (string lot, IGrainFactory grains) => grains.GetGrain<IAuction>(lot).ReadAsync());
app.Run();
