using Duende.IdentityModel.Client;

namespace TimeMachine.Cli.Access;

internal sealed class LoginCommand(Session session)
{
    private const string Description = """
        Sign in with your company's account, if the cluster uses OpenID Connect

          tm profile set production --url https://tm.example
          tm login --profile production

        Later commands for the same addresses use and renew the token, unless they have a key or a token file.
        $BROWSER names the program that opens the issuer's page.
        """;

    private const string UseKey = "Use an API key with --key or 'tm profile set'.";
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(15);

    private readonly Option<bool> _device = new("--device")
    {
        Description = "Shows a code to confirm on another device. Use it on a machine without a browser",
    };

    private readonly Option<int?> _port = new("--port")
    {
        Description = "The port of 127.0.0.1 to which the browser returns; 0 for a free one. Default: the cluster's",
        HelpName = "port",
        CustomParser = Values.Parser(static text => (int?)Values.NumberOf(text, 0, 65_535)),
    };

    public Command Create() => session.Command("login", Description, [_device, _port], RunAsync);

    private async Task<int> RunAsync()
    {
        if (session.Get(_device) && session.Get(_port) > 0)
        {
            throw new FormatException("--device uses no port. Leave out --port.");
        }

        var offer = await ReadOfferAsync();
        session.Note($"The cluster asks for a token of {offer.Issuer} with the audience {offer.Audience}.");
        var discovery = await session.Credentials.Issuer.DiscoverAsync(offer.Issuer ?? "", session.Token);
        var endpoints = new IssuerEndpoints(
            offer.ClientId!,
            discovery.TokenEndpoint ?? throw new SignInException("The issuer has no token endpoint."),
            discovery.RevocationEndpoint,
            offer.Parameters?.GetValueOrDefault("resource"));
        var saved = await AuthorizeAsync(offer, discovery, endpoints);
        Show(saved.SignIn, saved.Identity, offer);
        return ExitStatus.Done;
    }

    private async Task<SavedSignIn> SaveAsync(TokenResponse tokens, SignInOffer offer, IssuerEndpoints endpoints)
    {
        var signIn = new SignIn(
            session.Target.Urls, endpoints, tokens.AccessToken!, SignIn.ExpiryOf(tokens), tokens.RefreshToken);
        var identity = await IdentifyAsync(signIn, offer);
        using (await session.Credentials.SignIns.LockAsync(session.Token))
        {
            var replaced = session.Credentials.SignIns.Save(signIn);
            foreach (var url in replaced.SelectMany(static old => old.Urls).Where(url => !signIn.Covers(url)))
            {
                session.Note($"You are no longer signed in to {url}. To use it too, sign in with all addresses.");
            }
        }

        return new SavedSignIn(signIn, identity);
    }

    private async Task<SignInOffer> ReadOfferAsync() => await SignInOffer.ReadAsync(session) switch
    {
        { Enabled: false } => throw new SignInException($"The cluster's settings name no issuer. {UseKey}"),
        { ClientId: null } => throw new SignInException(
            "The cluster's settings name no client id, so people cannot sign in. Use --token-file or --key."),
        var offer => offer,
    };

    private async Task<SavedSignIn> AuthorizeAsync(
        SignInOffer offer, DiscoveryDocumentResponse discovery, IssuerEndpoints endpoints)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
        limit.CancelAfter(WaitMax);
        var port = session.Get(_port) ?? offer.LoginPort;
        try
        {
            if (session.Get(_device))
            {
                var granted = await new DeviceFlow(session, offer, discovery).RunAsync(endpoints, limit.Token);
                return await SaveAsync(granted, offer, endpoints);
            }

            var flow = new BrowserFlow(session, offer, discovery, endpoints);
            return await flow.RunAsync(port, tokens => SaveAsync(tokens, offer, endpoints), limit.Token);
        }
        catch (OperationCanceledException) when (!session.Token.IsCancellationRequested)
        {
            throw new SignInException($"The sign-in was not completed within {WaitMax.TotalMinutes} minutes.");
        }
    }

    private async Task<JsonElement> IdentifyAsync(SignIn signIn, SignInOffer offer)
    {
        // A node would take an opaque token for a wrong key.
        if (!TokenReport.IsJwt(signIn.AccessToken))
        {
            throw new SignInException($"The issuer's token is not saved. {ReportOf(signIn, offer)}");
        }

        try
        {
            var client = session.Connect(session.Target.Urls, session.RetryFor, signIn.AccessToken);
            return await session.SendAsync(new(HttpMethod.Get, "/whoami"), client);
        }
        catch (TimeMachineException failure) when (failure.Code == "E024")
        {
            throw new SignInException(
                $"The cluster refuses the issuer's token, so it is not saved. {failure.Message}\n"
                + ReportOf(signIn, offer));
        }
    }

    private static string ReportOf(SignIn signIn, SignInOffer offer) =>
        $"{TokenReport.Describe(signIn.AccessToken)}\n{TokenReport.Describe(offer)}";

    private void Show(SignIn signIn, JsonElement identity, SignInOffer offer)
    {
        session.Note($"You are signed in to {signIn}.");
        session.Output.WriteObject(identity);
        if (identity.GetProperty("scopes").GetArrayLength() == 0)
        {
            session.Note("Your account has no scope, so it may do nothing. Ask the cluster's operator for access.");
            session.Note(ReportOf(signIn, offer));
        }

        if (signIn.RefreshToken is null)
        {
            session.Note("The issuer has given no refresh token, so you must sign in again when this token expires. "
                + "The issuer must allow refresh tokens for the client. Most also need offline_access in "
                + "Api:SignIn:RequestScope, and some prompt=consent in RequestParameters.");
        }

        if ((session.Target.Key ?? session.Target.TokenFile) is not null)
        {
            session.Note("Commands still use your key or token file. Unset its variable, or remove it from the profile "
                + "with: tm profile set NAME --key ''");
        }
    }
}
