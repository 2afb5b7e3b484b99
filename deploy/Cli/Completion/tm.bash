_tm_complete() {
    local line=${COMP_LINE:0:COMP_POINT} IFS=$'\n'
    line=${line#* }
    COMPREPLY=($(compgen -W "$("$1" "[suggest:${#line}]" "$line" 2> /dev/null)" -- "$2"))
}
complete -o default -F _tm_complete tm
