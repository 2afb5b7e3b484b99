using Shop.Shared;
using Shop.Silo;
using TimeMachine.Client;
using TimeMachine.Orleans;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.UseOrleans(silo => silo
    .UseLocalhostClustering(builder.Configuration.GetValue("SiloPort", 11111), gatewayPort: 0)
    .AddActivityPropagation()
    .AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddRoute(GrainJobs.Route, RouteSpec.ForWorkers)
    .AddGrainJob<CartReminder>("cart-reminders"));

var app = builder.Build();
app.MapPost("/carts/{cart}", (int cart, string item, IGrainFactory grains) =>
    grains.GetGrain<ICart>(cart).AddAsync(item));
app.Run();
