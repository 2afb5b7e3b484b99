_tm_complete() {
    local line="${(j: :)words[2,CURRENT-1]} $PREFIX"
    compadd -- ${(f)"$(${words[1]} "[suggest:${#line}]" "$line" 2> /dev/null)"} || _files
}
compdef _tm_complete tm
