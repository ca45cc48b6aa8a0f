# The parent process of `pando lock` and `pando elect` on Linux, started by bin/pando. Needs only Debian's perl-base.
#
# A JVM cannot pass descriptors to a child, and reserves several signals. A shell changes the environment and the
# signal dispositions. This process therefore keeps the launcher's process id, and starts these children:
#
#   command   waits until the JVM sends it the token and the arguments, then executes the program
#   JVM       holds the lock, ends the command after a loss, and chooses the exit code; see LauncherChild.java
#   probe     on a terminal, shows whether a signal went to the whole process group, and so to the command too
#
# Usage: lock-parent.pl --save-environment SHELL_PID
#        lock-parent.pl JAVA ARGUMENT...
use strict;
use warnings;
use Fcntl qw(F_SETFD);
use POSIX qw(SIG_SETMASK SIGINT WIFSTOPPED WNOHANG WUNTRACED);

my $SAVED = '_PANDO_ENVIRONMENT_';
my $SIGNALLED = 128;

# A signal that the caller ignores, as under nohup, stays ignored.
my @HANDLED = grep { ($SIG{$_} // '') ne 'IGNORE' } qw(HUP INT QUIT ABRT USR1 USR2 ALRM TERM WINCH TSTP);

my ($command, $jvm, $probe);    # process ids, undefined once the process has ended
my ($from_command, $lock_held, $to_jvm, $to_probe, $from_probe);
my ($has_started, $was_interrupted, $exit_code);
my @signals;                      # received, and not yet relayed

sub fail {
    my ($problem, $code, $hint) = @_;
    print STDERR "pando: $problem: $!", $hint ? ". $hint\n" : "\n";
    POSIX::_exit($code // 1);
}

# Prints shell commands that export what the shell has dropped from its initial environment, or changed in it. An entry
# without a value names a variable to remove. The chunks stay below Linux's limit for one variable.
sub save_environment {
    my ($shell) = @_;
    open my $file, '<', "/proc/$shell/environ" or exit 1;
    local $/ = "\0";
    my %initial = map { /\A([^=]+)=(.*)\0\z/s } <$file>;
    my %current = (%ENV, _ => "\0", SHLVL => "\0");    # bash changes these two for each program
    my @added = grep { !exists $initial{$_} } keys %current;
    my @changed = grep { !exists $current{$_} || $current{$_} ne $initial{$_} } keys %initial;
    my $entries = join "\0", @added, map { "$_=$initial{$_}" } @changed;
    my @chunks = unpack '(H65536)*', $entries;
    print "export $SAVED$_=$chunks[$_]\n" for 0 .. $#chunks;
}

sub restore_environment {
    my $entries = '';
    for (my $i = 0; exists $ENV{"$SAVED$i"}; $i++) {
        $entries .= pack 'H*', delete $ENV{"$SAVED$i"};
    }
    for my $entry (split /\0/, $entries) {
        my ($name, $value) = split /=/, $entry, 2;
        delete $ENV{$name};
        $ENV{$name} = $value if defined $value;
    }
}

# Opens /dev/null for each closed standard stream, so that no pipe gets its number.
sub reserve_standard_streams {
    for my $descriptor (0 .. 2) {
        POSIX::open('/dev/null', POSIX::O_RDWR) if !-l "/proc/self/fd/$descriptor";
    }
}

sub new_pipe {
    pipe my $reader, my $writer or fail('cannot create a pipe');
    return ($reader, $writer);
}

sub is_readable {
    my ($pipe, $timeout_seconds) = @_;
    vec(my $descriptors = '', fileno $pipe, 1) = 1;
    return select($descriptors, undef, undef, $timeout_seconds) > 0;
}

sub spawn {
    my ($body) = @_;
    my $pid = fork // fail('cannot start a process');
    return $pid if $pid;
    $body->();
    POSIX::_exit(0);
}

# The kernel reports a script's missing interpreter as if the script were missing.
sub interpreter_hint {
    my ($path) = @_;
    open my $script, '<', $path or return '';
    read $script, my $start, 256;
    my ($interpreter) = $start =~ /\A#![ \t]*([^ \t\n]+)/;
    return '' if !defined $interpreter || -e $interpreter;
    return 'The script has Windows line endings (CRLF); convert them, for example with dos2unix' if $interpreter =~ /\r\z/;
    return "The script's first line names the interpreter $interpreter, which does not exist";
}

# Returns the likely reason why a program was not found, or an empty string.
sub not_found_hint {
    my ($program) = @_;
    local $!;
    no warnings 'newline';
    my @directories = map { $_ eq '' ? '.' : $_ } split /:/, $ENV{PATH} // '', -1;
    my @candidates = $program =~ m{/} ? $program : map { "$_/$program" } @directories;
    my ($path) = grep { -f } @candidates;
    return interpreter_hint($path) if defined $path;
    return "The current directory is not on the PATH; write ./$program" if -f $program;
    return "No shell interprets the command; for a command line, write -- sh -c 'COMMAND'" if $program =~ /[\s|&;<>=]/;
    return '';
}

sub execute {
    no warnings 'exec';
    exec { $_[0] } @_;
    fail("cannot run $_[0]", 126) if $! != POSIX::ENOENT;
    fail("cannot run $_[0]", 127, not_found_hint($_[0]));
}

sub start_probe {
    (my $requests, $to_probe) = new_pipe();
    ($from_probe, my $responses) = new_pipe();
    $probe = spawn(sub {
        close $to_probe;
        $0 = 'signal-probe';    # a signal that is sent to pando by name must miss this process
        my %received;
        $SIG{$_} = sub { $received{ $_[0] } = 1 } for @HANDLED;
        while (my $signal = <$requests>) {
            chomp $signal;
            my $response = delete $received{$signal} // 0;
            syswrite $responses, "$response\n";
        }
    });
}

# Reads a field that ends with a zero byte, or exits if the JVM has ended without sending it.
sub read_field {
    my ($pipe) = @_;
    local $/ = "\0";
    my $field = <$pipe> // '';
    chomp $field or POSIX::_exit(0);
    return $field;
}

# Returns the pipe on which the JVM starts the program.
sub start_command {
    my ($has_terminal) = @_;
    my ($from_jvm, $to_command) = new_pipe();
    ($from_command, my $to_parent) = new_pipe();
    $command = spawn(sub {
        close $to_command;
        POSIX::setsid() if !$has_terminal;    # the JVM finds orphaned descendants by their process group
        $ENV{PANDO_LOCK_TOKEN} = read_field($from_jvm);
        my $count = read_field($from_jvm);
        my @words = map { read_field($from_jvm) } 1 .. $count;
        syswrite $to_parent, '.';
        execute(@words);
    });
    return $to_command;
}

# The JVM has its own process group, so that it gets no signal from the terminal and renews the lock after Ctrl+Z.
sub start_jvm {
    my ($to_command, $java, @arguments) = @_;
    (my $from_parent, $to_jvm) = new_pipe();
    ($lock_held, my $to_parent) = new_pipe();
    my $link = join ',', $$, $command, fileno $from_parent, fileno $to_command, fileno $to_parent;
    $jvm = spawn(sub {
        setpgrp;
        $SIG{$_} = 'IGNORE' for qw(TTIN TTOU);
        fcntl $_, F_SETFD, 0 for $from_parent, $to_command, $to_parent;
        execute($java, "-Dpando.parent=$link", @arguments);
    });
    close $to_command;
}

sub has_started {
    $has_started ||= is_readable($from_command, 0) && sysread $from_command, my $byte, 1;
    return $has_started;
}

sub has_reached_command {
    my ($signal) = @_;
    return 0 if !$probe;
    kill 'CONT', $probe;    # it may have been stopped with its group
    syswrite $to_probe, "$signal\n";
    my $response = <$from_probe> // '';
    return $response eq "1\n" && $command && getpgrp($command) == getpgrp;
}

sub take_default_action {
    my ($signal) = @_;
    local $SIG{$signal} = 'DEFAULT';
    kill $signal, $$;
}

# A suspended job keeps a lock that it holds, but must not keep one that it was only waiting for.
sub suspend {
    kill 'STOP', $jvm if !is_readable($lock_held, 0);
    kill 'CONT', $jvm if is_readable($lock_held, 0.05);    # the JVM may report the lock just before it stops
    take_default_action('TSTP');
    kill 'CONT', $jvm;
}

sub relay {
    my ($signal) = @_;
    return suspend() if $signal eq 'TSTP';
    $was_interrupted = 1 if $signal eq 'INT';
    my $has_arrived = has_reached_command($signal);
    if (!has_started()) {
        kill $signal, $jvm if $signal =~ /^(HUP|INT|TERM)$/;
        kill $signal, $command if $command && $signal =~ /^(QUIT|ABRT|ALRM)$/;
    } elsif ($signal eq 'INT' || $signal eq 'TERM') {    # the JVM knows the descendants
        syswrite $to_jvm, $has_arrived ? "STOPPING\n" : "$signal\n";
    } elsif ($command && !$has_arrived) {
        kill $signal, $command;
    }
}

sub on_command_exit {
    my ($code) = @_;
    undef $command;
    syswrite $to_jvm, "$code\n";
}

sub reap_children {
    while (1) {
        my $pid = waitpid -1, WNOHANG | WUNTRACED;
        return if $pid <= 0;
        my $code = $? & 127 ? $SIGNALLED + ($? & 127) : $? >> 8;
        if (WIFSTOPPED(${^CHILD_ERROR_NATIVE})) {
            kill 'CONT', $pid if $pid == ($jvm // 0);    # a stopped JVM neither renews the lock nor ends the command
        } elsif ($pid == ($command // 0)) {
            on_command_exit($code);
        } elsif ($pid == ($probe // 0)) {
            undef $probe;
        } elsif ($pid == ($jvm // 0)) {
            undef $jvm;
            $exit_code = $code;
        }
    }
}

sub relay_until_jvm_exits {
    my ($wakeups, $wake) = new_pipe();
    $SIG{PIPE} = 'IGNORE';
    $SIG{CHLD} = sub { syswrite $wake, '.' };
    $SIG{$_} = sub { push @signals, $_[0]; syswrite $wake, '.' } for @HANDLED;
    while (1) {
        relay(shift @signals) while @signals;
        reap_children();
        return if !$jvm;
        # Perl defers handlers, so a signal just before the wait is handled only after the timeout.
        sysread $wakeups, my $bytes, 4096 if is_readable($wakeups, 0.5);
    }
}

# If the JVM was killed, its watchdog gets a moment to find the command's descendants. It may have been killed too.
sub end_children {
    $SIG{CHLD} = 'DEFAULT';
    if ($command && has_started()) {
        kill 'STOP', $command, -$command;
        select undef, undef, undef, 0.2;
    }
    for my $pid (grep { defined } $command, $probe) {
        my $killed = kill 'KILL', $pid, -$pid;
        waitpid $pid, 0 if $killed;
    }
}

if ($ARGV[0] eq '--save-environment') {
    save_environment($ARGV[1]);
    exit 0;
}
restore_environment();
reserve_standard_streams();
POSIX::sigprocmask(SIG_SETMASK, POSIX::SigSet->new);
my $has_terminal = open my $terminal, '<', '/dev/tty';
start_probe() if $has_terminal;
start_jvm(start_command($has_terminal), @ARGV);
relay_until_jvm_exits();
end_children();

# A shell ends a loop only if its child died of the interrupt.
take_default_action('INT') if $was_interrupted && $exit_code == $SIGNALLED + SIGINT;
POSIX::_exit($exit_code);
