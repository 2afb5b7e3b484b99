using System.Net;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>One request on one connection, and its response. Afterwards the connection is returned to the pool or
/// closed. <paramref name="responseBytesMax"/> limits how much of the response's body is read.</summary>
internal sealed class Exchange(
    Connection connection, RouteTarget target, Connections connections, int responseBytesMax)
{
    private bool _isKept;
    private bool _isReleased;

    /// <summary>Writes the request in a single write and reports the result. Reads the response at the same time,
    /// because a recipient may respond before it has read the whole request.</summary>
    /// <returns>False, without a report, if the recipient provably closed before any byte arrived.</returns>
    public async Task<bool> TryRunAsync(RequestBuffer request, AttemptReport report)
    {
        connection.Begin(report.Left, report.Link);
        var write = connection.WriteAsync(request.Written);
        var response = new ResponseReader(connection.Stream, target.HasBody);
        try
        {
            var hasStatus = await response.ReadStatusAsync().ConfigureAwait(false);
            if (!Thread.CurrentThread.IsThreadPoolThread)
            {
                // The status arrived so fast that this is still the node's thread. Continue on the thread pool.
                await Task.Yield();
            }

            if (!hasStatus)
            {
                return TryEndWithoutStatus(response, report);
            }

            target.HasResponded = true;
            if (IsProxyRefusal(response.Head.Status))
            {
                report.EndUnconnected(new ConnectResult(null, AttemptError.ProxyRefused));
                return true;
            }

            await FinishAsync(response, report).ConfigureAwait(false);
            return true;
        }
        finally
        {
            Release();

            // The socket uses the buffers until both the write and the read have ended.
            await write.ConfigureAwait(false);
            response.Dispose();
        }
    }

    /// <summary>Whether the proxy demands other credentials, and so has not forwarded the request. Through a tunnel,
    /// the status always comes from the recipient.</summary>
    private bool IsProxyRefusal(int status) =>
        status == (int)HttpStatusCode.ProxyAuthenticationRequired && target.Proxy is not null && !target.Key.IsTls;

    private bool TryEndWithoutStatus(ResponseReader response, AttemptReport report)
    {
        if (connection.IsExpired)
        {
            report.EndLost(AttemptError.Timeout);
            return true;
        }

        target.HasResponded &= connection.IsUsed;
        if (connection.IsHandshakeUnconfirmed && TlsAlerts.RefusesCertificate(response.EarlyError))
        {
            // The recipient's handshake has failed, so it has decrypted no byte of the request.
            report.EndUnconnected(new ConnectResult(null, AttemptError.TlsHandshake));
            return true;
        }

        if (response.IsEnded && connection.WasClosedUnread())
        {
            return false;
        }

        report.EndLost(response.Head.IsNotHttp ? AttemptError.NotHttp : AttemptError.Broken);
        return true;
    }

    /// <summary>Reports the status, which decides the outcome. If the rest of the response has not arrived yet, a
    /// second report follows at its end.</summary>
    private async Task FinishAsync(ResponseReader response, AttemptReport report)
    {
        var status = response.Head.Status;
        if (StatusVerdict.Of(status) is AttemptVerdict.HoldRoute or AttemptVerdict.Retry)
        {
            // `Retry-After` may follow in the rest of the head.
            await response.ReadHeadAsync().ConfigureAwait(false);
        }

        response.Kept = report.KeepsResponse(status) ? new BodyStart() : null;
        var rest = ReadRestAsync(response);
        if (response.Kept is not null)
        {
            // An error of the read is thrown below.
            await report.WaitForBodyAsync(rest).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var isOpen = !rest.IsCompleted;
        if (isOpen)
        {
            report.EndByStatus(status, response.Head.RetryAfter, isOpen, response.Kept?.ToText());
        }

        _isKept = await rest.ConfigureAwait(false);
        Release();
        if (isOpen)
        {
            report.Close();
        }
        else
        {
            report.EndByStatus(status, response.Head.RetryAfter, isOpen, response.Kept?.ToText());
        }
    }

    /// <summary>Reads the rest of the response, and returns whether the connection can be reused.</summary>
    private async Task<bool> ReadRestAsync(ResponseReader response) =>
        await response.ReadHeadAsync().ConfigureAwait(false)
        && await response.DrainAsync(responseBytesMax).ConfigureAwait(false)
        && connection.TryEnd();

    /// <summary>Runs before the report, because the next attempt may need the connection right afterwards.</summary>
    private void Release()
    {
        if (_isReleased)
        {
            return;
        }

        _isReleased = true;
        if (_isKept)
        {
            connections.Return(target, connection);
        }
        else
        {
            connection.Dispose();
        }
    }
}
