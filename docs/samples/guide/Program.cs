using Shop;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
var timeMachine = builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"));
Payments.AddTo(timeMachine);
Reports.AddTo(timeMachine);

var app = builder.Build();
app.MapPost("/orders/{order}", (int order, Payments payments) => payments.OpenAsync(order));
app.MapPost("/orders/{order}/pay", (int order, Payments payments) => payments.PayAsync(order));
app.MapGet("/orders/{order}", (int order, Payments payments) => payments.StateOf(order));
app.MapPut("/reports/{customer}", Reports.SubscribeAsync);
app.MapDelete("/reports/{customer}", Reports.UnsubscribeAsync);
app.MapPost("/reports/{customer}", Reports.RequestAsync);
app.Run();
