namespace TimeMachine.Core.Jobs;

/// <summary>Declares the body that a call returns. <see cref="JobAnswer.BodyOf"/> takes its type from the call.
/// </summary>
public interface IReturns<TBody>
    where TBody : class, IAnswerBody;
