var builder = DistributedApplication.CreateBuilder(args);
var jobs = builder.AddTimeMachine("jobs");

builder.AddDotnetProject("worker", "../Shop.Worker/Shop.Worker.csproj").WithReference(jobs).WaitFor(jobs);
builder.AddDotnetProject("api", "../Shop.Api/Shop.Api.csproj").WithReference(jobs).WaitFor(jobs)
    .WithHttpEndpoint(port: 19181);
builder.AddDotnetProject("silo", "../Shop.Silo/Shop.Silo.csproj").WithReference(jobs).WaitFor(jobs)
    .WithHttpEndpoint(port: 19182)
    .WithEndpoint(name: "orleans", env: "SiloPort", isProxied: false);

builder.Build().Run();
