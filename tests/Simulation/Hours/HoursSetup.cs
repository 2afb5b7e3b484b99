using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Hours;

/// <summary>Adds opening hours and forecasts to about one ordinary run in eight.</summary>
internal static class HoursSetup
{
    private const int FirstAddress = 420;

    /// <summary>Connections are slow, so that some are made after a closing.</summary>
    private static readonly RecipientScript Script =
        new() { Fail = 300, Hang = 20, Refuse = 20, ConnectMsMax = 300, AnswerMsMax = 200 };

    /// <summary>Returns whether a seed's run has this part.</summary>
    public static bool IsFor(ulong seed) => seed % 69 is >= 25 and <= 33;

    public static void Add(SimRun run, ClusterPlan plan, SimObserver observer)
    {
        if (run.Swarm.HasLargeHerd || !IsFor(run.World.Seed))
        {
            return;
        }

        observer.Jobs.Hours.Count = counter => run.World.Count(counter);
        observer.Recipients.SetScript(HoursPlan.Hooks.Key.ToString(), Script);
        var address = FirstAddress;
        foreach (var route in new[] { HoursPlan.Hooks, HoursPlan.Pull })
        {
            var producer = new HoursProducer(run, plan, observer, route);
            producer.Host = run.AddOutsider(address++, producer);
        }

        foreach (var sendsReceipts in new[] { false, true })
        {
            var worker = new SimWorker(run, plan, checker: null, HoursPlan.Pull.Key, run.World.Draws.Hours)
            {
                SendsReceipts = sendsReceipts,
            };
            worker.Host = run.AddOutsider(address++, worker);
        }

        var reader = new ForecastClient(run, plan);
        reader.Host = run.AddOutsider(address, reader);
    }
}
