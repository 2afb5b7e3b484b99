using TimeMachine.Chaos;

const string Usage = """
    dotnet run -c Release --project tests/Chaos -- [RUN]...
        [--nodes N] [--triggers N] [--creates N] [--seconds N] [--sql-seconds N] [--away-seconds N] [--jobs N]
        [--first-port P] [--directory D] [--fault-seconds N] [--seed N]
        [--silo PATH/TimeMachine.Silo.dll] [--older-silo PATH/TimeMachine.Silo.dll] [--older-workers CHECKOUT]
        [--limit-mib N] [--meta-bytes N] [--multiple N] [--copies 1|3] [--rounds N] [--minutes N]
        [--postgres CONNECTION --sql-stop COMMAND --sql-start COMMAND]
    Starts a cluster of processes on this machine, puts it under load (300 triggers and 150 creates a second), and
      none     does nothing to it
      kill     kills the node with most leaders (kill -9); it is started again
      rolling  restarts one node after the other, in good order. With --older-silo, it upgrades from that build
      upgrade  upgrades one node after the other, from a version with a lower feature level
      sql      takes the database of members and plan away for a minute, and kills a node meanwhile
      join     takes a fourth node in and the first one out
      all      kills all nodes at once
      crash    does the same, and again during their start
      freeze   freezes the node with most leaders for 20 s; no process may end
      starve   kills all nodes, and starts each with a fifth of a core; no process may end
      log      restarts a node without its log
      copy     restores an older copy of a node's disk
      disk     lets the disk of a log hang, then the disk of job stores (needs a C compiler)
    and looks whether each acknowledged job came, none early, and none again without a cause. Or it looks what comes
      limits   of a route with one slot and of one with a rate, while nodes that hold shares of them are killed
      hang     of a healthy load, while a route with a long backlog (--jobs) is paused and its jobs are
               cancelled, and while another recipient falls silent
      closes   of claims whose connections the recipient closes before or after it takes the request
      slow     of 12,000 due jobs whose recipient needs 2 s for each
      silent   of a healthy load, while 200 routes of another database have a silent recipient
      away     of 1,000 jobs whose recipient refuses connections for ten minutes, and is overloaded for ten more.
               --away-seconds shortens both times, and the backoff of the route with them
      failing  of healthy jobs, while 1,000 others of their route get status 500
      schedules  kills leaders while 300 schedules (--jobs) run every second
      clocks   when all clocks step an hour forward, and back (needs a C compiler)
      logs     after all nodes were started without their logs, and the logs are back
      majority  after two of three disks were destroyed and tm cluster recover has run, and when the disks return
      sql-empty  when the SQL database is emptied, and one node after the other is restarted
      sql-older  the same after an older dump was restored
      descriptors  reads 1,000 jobs after all nodes have run out of file descriptors again and again (needs prlimit)
      backup   after 1,000,000 jobs were backed up under load and restored into a larger cluster
      lanes    of 200 keys (--jobs), whose jobs must keep their order through kills, restarts and a restore.
               With --older-silo, the restarts upgrade from that build
      redrive  of 100 lanes (--jobs) with 40 dead jobs each, which must keep their order through a kill
      busy     of 300 jobs whose recipient accepts one request a second
      workers  of 200 long jobs of a pull route, through ten kills (--rounds) of leaders and a rolling restart
      workers-killed  of such jobs while their workers are killed (needs Linux and flock)
    Or it stores --jobs for later, creates and triggers --creates a second, and does what an operator does:
      disks    replaces the disk of one node after the other, and waits only for /readyz
      addresses  restarts one node after the other, each at a new address
      scale    grows from three nodes to five, and removes two
      node-gone  kills one of four nodes for good, and waits until the cluster has healed
      zone-gone  the same with one of three zones
    Or it runs
      links    six cuts (--rounds) of a minute (--seconds): each link between three nodes, one way and both ways.
               Webhooks and workers must get their jobs during the cut (needs Linux, unshare, nsenter and ip)
      drains   twenty drains and restarts (--rounds) under at-most-once workers; no job may become unknown
      import   tm job import of 1,000,000 jobs (--jobs) and of a tenth of them on one node, and compares its memory
      manual   each tm and curl command of the user manual, in a cluster of the scripts on ports 22000 to 22999
      soak     two hours (--seconds) of --creates, workers and 100 schedules (--jobs), with a fault every five minutes
               (--fault-seconds, --seed). Memory, descriptors and disk must be flat in the second half. A shorter
               run has shorter checkpoint periods and a smaller log (Linux)
      decade   ten years (--rounds) in steps of a quarter, with restarts, new disks, flipped bits, wrong clocks and
               renewed certificates. Nothing may grow. Then it loads a history of 1,200,000 minutes (needs Linux and
               a C compiler)
      fleet    twenty minutes (--minutes) of all four workers, with failing requests, deployments, killed nodes, and
               jobs that hang or throw. No worker may end, stall or grow (Linux; '.ci/long workers' builds them)
      memory   one node (--copies) with 512 MiB (--limit-mib), and five times as much (--multiple, or --jobs) in jobs
               of 2,000 bytes (--meta-bytes): all kinds of work at full speed (--seconds), and a kill (Linux).
               With --older-silo, that build cancels jobs until it aborts, and this build opens its directory
    Without a name, all runs but none, soak, decade, fleet and memory are performed.
    No run judges speed. The benchmark 'faults' judges the lines that begin with "speed".
    """;

var names = args.TakeWhile(Runs.All.ContainsKey).Distinct().ToList();
if (ChaosOptions.Parse(args[args.TakeWhile(Runs.All.ContainsKey).Count()..]) is not { } options)
{
    await Console.Error.WriteLineAsync(Usage);
    return 2;
}

var areGood = true;
var usual = Runs.All.Keys.Except(["none", "soak", "decade", "fleet", "memory"]);
foreach (var name in names.Count > 0 ? names : usual)
{
    areGood &= await Runs.All[name](options, Console.Out);
}

if (areGood && Directory.Exists(options.Directory))
{
    Directory.Delete(options.Directory, recursive: true);
}

return areGood ? 0 : 1;
