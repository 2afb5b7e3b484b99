using Shop.Shared;
using Shop.Worker;

var builder = Host.CreateApplicationBuilder(args);
builder.AddServiceDefaults();
builder.AddOrderWorker();
builder.Build().Run();
