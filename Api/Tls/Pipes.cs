using System.IO.Pipelines;

namespace TimeMachine.Api.Tls;

/// <summary>The two pipes of a connection.</summary>
internal sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
