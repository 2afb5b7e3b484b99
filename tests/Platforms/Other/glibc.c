/* Debian's libstdc++ and OpenSSL need these functions of glibc, which musl lacks. Alpine's own libraries do not. */
#define _GNU_SOURCE
#include <link.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#define FAILS(name) int name() { return -1; }
FAILS(getcontext) FAILS(setcontext) FAILS(makecontext) FAILS(__syslog_chk) FAILS(__fprintf_chk) FAILS(__vfprintf_chk)
FAILS(__cpu_indicator_init)
char __libc_single_threaded, __cpu_model[64];
long __fdelt_chk(long descriptor) { return descriptor / 64; }
void *__memcpy_chk(void *to, void *from, size_t bytes) { return memcpy(to, from, bytes); }
void *__memset_chk(void *to, int value, size_t bytes) { return memset(to, value, bytes); }
char *__strcat_chk(char *to, char *from) { return strcat(to, from); }
size_t __strftime_l(char *to, size_t max, char *format, struct tm *time) { return strftime(to, max, format, time); }
unsigned arc4random() { unsigned value; getrandom(&value, sizeof value, 0); return value; }
int __sprintf_chk(char *to, int flag, size_t max, char *format, ...) {
    va_list values;
    va_start(values, format);
    return vsnprintf(to, max, format, values);
}

/* The runtime forgets a thread in the destructor of a thread-local object. */
struct ending { void (*destroy)(void *); void *object; struct ending *next; };
static pthread_key_t endings;
static void end_thread(void *first) {
    for (struct ending *one = first; one; one = one->next) one->destroy(one->object);
}
__attribute__((constructor)) static void begin(void) { pthread_key_create(&endings, end_thread); }
int __cxa_thread_atexit_impl(void (*destroy)(void *), void *object) {
    struct ending *one = malloc(sizeof *one);
    *one = (struct ending) { destroy, object, pthread_getspecific(endings) };
    return pthread_setspecific(endings, one);
}

/* C++ exceptions need the unwind table of the library that contains an address. */
struct search { size_t address, table; };
static int visit(struct dl_phdr_info *library, size_t size, void *data) {
    struct search *search = data;
    int contains = 0;
    search->table = 0;
    for (const ElfW(Phdr) *part = library->dlpi_phdr; part < library->dlpi_phdr + library->dlpi_phnum; part++) {
        size_t start = library->dlpi_addr + part->p_vaddr;
        contains |= part->p_type == PT_LOAD && search->address - start < part->p_memsz;
        if (part->p_type == PT_GNU_EH_FRAME) search->table = start;
    }
    return contains;
}
int _dl_find_object(size_t address, size_t *result) {
    struct search search = { address };
    if (!dl_iterate_phdr(visit, &search)) return -1;
    result[4] = search.table;
    return 0;
}
