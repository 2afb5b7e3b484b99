using System.Globalization;
using TimeMachine.StorageFaults;
using TimeMachine.StorageFaults.Damage;

const string Usage = """
    dotnet run -c Release --project tests/StorageFaults -- [kills|errors|passing|full|damage]...
        [--rounds N | --minutes M] [--full-minutes F] [--seed S] [--directory D]
      kills   ends a writer process by kill -9 again and again, and looks after each time whether all that it
              acknowledged is there
      errors  as kills, but each life ends with a failed sync that loses what it should have made durable
      passing lets the same file operation fail on three nodes at once, as a lack of descriptors does: none of
              them may give up a replica
      full    a disk that is full for F minutes under load: creates are refused, the rest goes on, and all is well
              when there is room again
      damage  damages a file of a single node at random, repairs the node, and checks which jobs that has cost. Each
              round has its own seed, from S on
      All but damage if none is named. A loop has 200 rounds if nothing is said; the disk is full for 10 minutes.
      The directory is emptied first, and removed if all is well.
    """;

if (args is ["writer", var path, var life, var failAtSync])
{
    var invariant = CultureInfo.InvariantCulture;
    return JobWriter.Run(
        path, int.Parse(life, invariant), int.Parse(failAtSync, invariant), Console.OpenStandardOutput());
}

if (args is ["sync", var file])
{
    return SyncOnce.Run(file, Console.Out);
}

string[] loops = ["kills", "errors", "passing", "full", "damage"];
var wanted = args.TakeWhile(loops.Contains).Distinct().ToList();
if (FaultLoopOptions.Parse(args[args.TakeWhile(loops.Contains).Count()..]) is not { } options)
{
    Console.Error.WriteLine(Usage);
    return 2;
}

var areGood = true;
foreach (var loop in loops.Where(loop => wanted.Count == 0 ? loop != "damage" : wanted.Contains(loop)))
{
    Console.WriteLine($"{loop}:");
    areGood &= loop switch
    {
        "kills" => new FaultLoop(options, WriterFault.Kill, Console.WriteLine).Run(),
        "errors" => new FaultLoop(options, WriterFault.SyncError, Console.WriteLine).Run(),
        "passing" => new PassingErrorLoop(options, Console.WriteLine).Run(),
        "damage" => new DamageTrial(options, Console.WriteLine).Run(),
        _ => new FullDiskRun(options, Console.WriteLine).Run(),
    };
}

return areGood ? 0 : 1;
