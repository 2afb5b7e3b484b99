using TimeMachine.Cli;

using var interrupts = new Interrupts();
return await Tm.RunAsync(args, Terminal.OfProcess() with { Aborted = interrupts.Aborted }, interrupts.Interrupted);
