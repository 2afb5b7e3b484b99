// An application with 30 job types and 20 schedules works through a backlog of all types. Then it is idle beside an
// application with one type. Each has a local node.
using var requests = new Requests();
var one = new Application(typeCount: 1);
var thirty = new Application(typeCount: 30);
await one.StartAsync();
await thirty.StartAsync();

var handlers = await thirty.RunBacklogAsync().WaitAsync(TimeSpan.FromMinutes(10));
var lastTurn = handlers.Begun.Index().DistinctBy(begun => begun.Item).Max(begun => begun.Index) + 1;
Console.WriteLine($"result: at most {handlers.RunningMax} handlers ran at once");
Console.WriteLine($"result: each type had begun by job {lastTurn} of {handlers.Begun.Count}");

// The first requests of the small application give the backlog's last reports time to end.
await requests.CountAsync(thirty, whileOf: one, count: 3);
var idleCount = await requests.CountAsync(thirty, whileOf: one, count: 6);
Console.WriteLine($"result: thirty idle types sent {idleCount} requests while one type sent 6");

await Task.WhenAll(one.StopAsync(), thirty.StopAsync());
var hadTurns = lastTurn <= handlers.Begun.Count / 2;
return handlers.RunningMax == Application.HandlersMax && hadTurns && idleCount is >= 1 and <= 12 ? 0 : 1;
