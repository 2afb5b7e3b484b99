function __tm_complete
    set -l line (commandline --current-process --cut-at-cursor | string replace --regex '^\S+ ' '')
    tm "[suggest:"(string length -- "$line")"]" "$line" 2> /dev/null
end
complete --command tm --arguments '(__tm_complete)'
