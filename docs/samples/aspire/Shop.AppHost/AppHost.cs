var builder = DistributedApplication.CreateBuilder(args);
var jobs = builder.AddTimeMachine("jobs");

builder.AddProject<Projects.Shop_Worker>("worker").WithReference(jobs).WaitFor(jobs);
builder.AddProject<Projects.Shop_Api>("api").WithReference(jobs).WaitFor(jobs)
    .WithHttpEndpoint(port: 19181);
builder.AddProject<Projects.Shop_Silo>("silo").WithReference(jobs).WaitFor(jobs)
    .WithHttpEndpoint(port: 19182)
    .WithEndpoint(name: "orleans", env: "SiloPort", isProxied: false);

builder.Build().Run();
