/**
 * The program that applies an edit of the settings in a guest, and nothing else (adr/0225). cloud-init would repeat the first
 * boot. Only the guest knows what it has applied, because it may have been reverted or restored. Pure.
 */

export interface Wanted {
  /** What the ids of this guest's instances begin with. */
  instance: string
  /** Instances from before this time, in Unix milliseconds, count as never run. */
  since: number
  /** Null when the user data is sent unchanged. */
  access: { user: string; keys: readonly string[]; hash: string | null } | null
  allowsSshPassword: boolean
  ethernets: object
  /** The entries that the form may add to `runcmd`. */
  commands: readonly string[]
  /** The settings that only a boot applies. */
  rest: string
}

/** What `at-once` prints when no boot is needed, and its exit code while cloud-init is still running. */
export const ALL_APPLIED = 'applied'
export const STILL_BOOTING = 75

/** Python 3.6, with only the modules that cloud-init needs itself. */
const PROGRAM = String.raw`
import filecmp, glob, os, pwd, shutil, subprocess, sys, time
import yaml

HERE = os.path.realpath('/var/lib/cloud/instance')
STATE, CONFIG, FINISHED = '/limiquantix.yaml', '/cloud-config.txt', '/sem/config_scripts_user'
# The keys of the modules that are not named after their key.
KEYS = {
    'apt_configure': ['apt'],
    'disk_setup': ['disk_setup', 'fs_setup'],
    'package_update_upgrade_install': ['packages', 'package_upgrade'],
    'set_hostname': ['hostname', 'fqdn'],
    'set_passwords': ['password', 'chpasswd', 'ssh_pwauth'],
    'ssh': ['ssh_authorized_keys', 'ssh_keys'],
    'users_groups': ['users', 'groups'],
    'write_files_deferred': ['write_files'],
    'yum_add_repo': ['yum_repos'],
}
# Their entries are independent of each other. Commands are not.
LISTS = ['disk_setup', 'fs_setup', 'groups', 'packages', 'ssh_authorized_keys', 'write_files']
# A module that is repeated for another key would apply these again.
ONLY_IF_EDITED = ['chpasswd', 'package_reboot_if_required', 'package_upgrade', 'password']


def load(path):
    if not os.path.exists(path):
        return {}
    with open(path, 'rb') as file:
        return yaml.safe_load(file) or {}


def save(path, value):
    with open(os.open(path + '.new', os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 'w') as file:
        file.write('#cloud-config\n' + yaml.safe_dump(value))
        file.flush()
        os.fsync(file.fileno())
    os.rename(path + '.new', path)


def users_in(config):
    users = config.get('users') or []
    if isinstance(users, dict):
        return [dict(each, name=name) if isinstance(each, dict) else name for name, each in users.items() if each]
    return users if isinstance(users, list) else [users]


def is_of_form(user):
    return isinstance(user, dict) and user.get('groups') == 'users' and user.get('primary_group') == user.get('name')


def applied_in(instance):
    state = load(instance + STATE)
    if state:
        return state
    # The guest was set up before this program existed.
    config, access = load(instance + CONFIG), None
    for user in filter(is_of_form, users_in(config)):
        access = {'user': user['name'], 'keys': user.get('ssh_authorized_keys', []), 'hash': user.get('hashed_passwd')}
    return {'config': config, 'access': access}


def is_own(instance):
    name, prefix = os.path.basename(instance), wanted['instance'] + '-'
    return name.startswith(prefix) and int(name[len(prefix):].split('-')[0]) >= wanted['since']


def is_same_user(before):
    return bool(before and wanted['access']) and before['user'] == wanted['access']['user']


def set_access(before):
    from cloudinit import ssh_util, util
    user, keys, hashed = (wanted['access'][key] for key in ('user', 'keys', 'hash'))
    if user not in [each.pw_name for each in pwd.getpwall()]:
        return
    if added(keys, before['keys']):
        ssh_util.setup_user_keys(added(keys, before['keys']), user)
    parse = ssh_util.AuthKeyLineParser().parse
    gone = {parse(key).base64 for key in before['keys']} - {parse(key).base64 for key in keys}
    if gone:
        path, lines = ssh_util.extract_authorized_keys(user)
        util.write_file(path, ''.join('%s\n' % line for line in lines if line.base64 not in gone), preserve_mode=True)
    with open('/etc/shadow') as file:
        is_in_use = any(line.split(':')[:2] == [user, before['hash']] for line in file)
    # Removing a password leaves one that was set in the guest since.
    if hashed != before['hash'] and (hashed or is_in_use):
        subprocess.run(['chpasswd', '-e'], input=('%s:%s\n' % (user, hashed or '*')).encode(), check=True)


def added(new, old):
    if isinstance(new, list) and isinstance(old, list):
        return [each for each in new if each not in old]
    if isinstance(new, dict) and isinstance(old, dict):
        return {key: each for key, each in new.items() if each != old.get(key)}
    return [] if new == old else new


def only_edits(config, before):
    """Returns the config without what has been applied, and the keys that have something new."""
    old, result = before['config'], dict(config, ssh_deletekeys=False)
    own = lambda commands: [each for each in commands or [] if each not in wanted['commands']]
    lists = LISTS + (['runcmd'] if own(config.get('runcmd')) == own(old.get('runcmd')) else [])
    result.update({key: added(config[key], old.get(key)) for key in lists if key in config})
    edited = {key for key in config if config[key] != old.get(key) and result[key] not in ([], {})} - {'users'}
    users = added(users_in(config), users_in(old))
    users = [each for each in users if not (is_of_form(each) and is_same_user(before['access']))]
    if users or 'groups' in edited:
        edited.add('users')
        result['users'] = users
        if not edited & {'user', 'password', 'ssh_authorized_keys'}:
            result.pop('user', None)
    return {key: each for key, each in result.items() if key in edited or key not in ONLY_IF_EDITED}, edited


def skip_what_ran(last):
    for mark in glob.glob(last + '/sem/config_*'):
        if mark != last + FINISHED:
            shutil.copy(mark, HERE + '/sem')
    os.makedirs(HERE + '/ran', exist_ok=True)
    for script in glob.glob(last + '/ran/*') + glob.glob(last + '/scripts/*'):
        if os.path.isfile(script):
            shutil.copy(script, HERE + '/ran')


def drop_scripts_that_ran():
    ran = glob.glob(HERE + '/ran/*')
    for script in filter(os.path.isfile, glob.glob(HERE + '/scripts/*')):
        if os.path.basename(script) != 'runcmd' and any(filecmp.cmp(script, each, shallow=False) for each in ran):
            os.remove(script)


def at_boot():
    config, is_new = load(HERE + CONFIG), not os.path.exists(HERE + STATE)
    finished = [each for each in glob.glob(os.path.dirname(HERE) + '/*') if is_own(each) and os.path.exists(each + FINISHED)]
    if finished and HERE not in finished:
        last = max(finished, key=lambda each: os.path.getmtime(each + FINISHED))
        # First, so that an error below repeats nothing.
        if is_new:
            skip_what_ran(last)
        drop_scripts_that_ran()
        before = applied_in(last)
        edits, edited = only_edits(config, before)
        save(HERE + CONFIG, edits)
        for mark in glob.glob(HERE + '/sem/config_*') if is_new else []:
            module = os.path.basename(mark)[len('config_'):]
            if edited.intersection(KEYS.get(module, [module])):
                os.remove(mark)
        if is_new and is_same_user(before['access']) and before['access'] != wanted['access']:
            set_access(before['access'])
    if is_new:
        os.sync()
        save(HERE + STATE, dict({key: wanted[key] for key in ('access', 'ethernets', 'rest')}, config=config))


def bring_up(names):
    from cloudinit import stages
    init, config = stages.Init(), {'version': 2, 'ethernets': wanted['ethernets']}
    init.read_cfg()
    if 'network' in init.cfg:
        return False
    subprocess.run(['udevadm', 'settle'])
    # The public function has moved between versions.
    init._apply_netcfg_names(config)
    init.distro.apply_network_config(config, bring_up=True)
    is_up = lambda name: int(open('/sys/class/net/%s/flags' % name).read(), 16) & 1
    for _ in range(20):
        if all(map(is_up, names)):
            return True
        time.sleep(1)
    return False


def at_once():
    if not os.path.exists(HERE + FINISHED):
        sys.exit(${STILL_BOOTING})
    if not is_own(HERE):
        return
    state = applied_in(HERE)
    if is_same_user(state['access']):
        set_access(state['access'])
        state['access'] = wanted['access']
        save(HERE + STATE, state)
    old, new = state.get('ethernets'), wanted['ethernets']
    # Other addresses would cut the connections of the guest.
    if old is not None and all(old[name] == new[name] for name in old if name in new):
        names = [name for name in new if name not in old]
        if not names or bring_up(names):
            state['ethernets'] = new
            save(HERE + STATE, state)
    lacks_login = wanted['allowsSshPassword'] and 'ssh_pwauth' not in state['config']
    if not lacks_login and all(state.get(key) == wanted[key] for key in ('access', 'ethernets', 'rest')):
        print('${ALL_APPLIED}')


at_boot() if sys.argv[1] == 'at-boot' else at_once()
`

/** A shell script that runs the program with cloud-init's own interpreter. */
export const editsScript = (when: 'at-boot' | 'at-once', wanted: Wanted): string => `#!/bin/sh
program=$(command -v cloud-init) || exit 0
exec $(sed -n '1s/^#! *//p' "$program") - ${when} <<'END'
import base64, json
wanted = json.loads(base64.b64decode('${Buffer.from(JSON.stringify(wanted)).toString('base64')}').decode())
${PROGRAM}END
`
