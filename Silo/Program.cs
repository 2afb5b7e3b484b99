using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

if (args is ["--help" or "-h" or "help"])
{
    Console.WriteLine("Runs a node. The command tm creates keys, and reads a node's files.\n\n" + CommandLine.Usage);
    return SiloProcess.Stopped;
}

var parent = ParentProcess.Watch(ref args);
var use = parent?.Use ?? NodeUse.Cluster;
StartWarmUp.Begin();
try
{
    var settings = SettingsReader.Read(args, use);
    settings.AreSchedulesHeld = parent is null ? null : parent.HoldsSchedules;
    using var logs = LoggerFactory.Create(logging => ProcessHost.AddLogging(logging, settings.Console));
    var logger = logs.CreateLogger<SiloProcess>();
    SettingsLog.WriteWarnings(settings, logger);
    return await new SiloProcess(settings, logger, new ProcessClock()).RunAsync(parent);
}
catch (BadSettingsException found)
{
    Console.Error.WriteLine(found.Message);
    Console.Error.WriteLine("The node was not started. --help and docs/settings.md say what can be set.");
    return SiloProcess.BadConfiguration;
}
