import RFB from '@novnc/novnc'
import { ExternalLink, Keyboard, MonitorDown, Scaling } from 'lucide-react'
import { type ReactNode, useCallback, useEffect, useRef, useState } from 'react'
import { fetchBlob } from '../../api/client.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Menu, MenuItem, MenuLabel } from '../../ui/Menu.tsx'
import { paths } from '../../util/paths.ts'
import { saveFile } from '../../util/save-file.ts'
import { browserHref, visitedSite } from '../../util/visited-site.ts'
import { useAction } from '../useAction.ts'
import { ConsoleFrame } from './ConsoleFrame.tsx'
import { focusConsole } from './console-focus.ts'
import { CTRL_ALT_DEL, KEY_COMBOS, type Key, pressCombo } from './key-strokes.ts'
import { shareClipboard } from './shared-clipboard.ts'
import type { GuestInput } from './TypeText.tsx'
import { consoleUrl, type LinkEvents, useConsoleLink } from './useConsoleLink.ts'

export type ScreenProps = {
  vmId: string
  vmName: string
  canPopOut: boolean
  sharesClipboard: boolean
  /** Windows asks for Ctrl+Alt+Del at its login; other systems reboot. */
  isWindows: boolean
  /** Reports the guest's keyboard, or null while the screen is not connected. It must be stable. */
  onInput: (input: GuestInput | null) => void
  /** Further buttons for the toolbar. */
  children: ReactNode
}

/** Screen of a VM with noVNC. Large: load it through `VncConsole`. */
export default function VncScreen(props: ScreenProps) {
  const { vmId, vmName, canPopOut, sharesClipboard, isWindows, onInput, children } = props
  const screen = useRef<HTMLDivElement>(null)
  const rfb = useRef<RFB | null>(null)
  const [fit, setFit] = useState(true)
  const fitNow = useRef(fit)

  const connect = useCallback(
    ({ opened, closed }: LinkEvents) => {
      const element = screen.current
      if (!element) return () => {}
      const client = new RFB(element, consoleUrl(vmId, 'vnc'), { shared: true })
      client.background = 'transparent'
      client.scaleViewport = fitNow.current
      client.showDotCursor = true
      const sync = sharesClipboard ? shareClipboard(client, navigator.clipboard) : () => {}
      element.addEventListener('focusin', sync)
      client.addEventListener('connect', () => {
        element.querySelector('canvas')?.setAttribute('aria-label', `Screen of ${vmName}`)
        element.querySelector('canvas')?.setAttribute('role', 'img')
        opened()
        onInput(client)
      })
      // noVNC logs an error when a closed connection is closed again.
      let live = true
      const ended = () => {
        live = false
        onInput(null)
        closed()
      }
      client.addEventListener('disconnect', ended)
      rfb.current = client
      return () => {
        element.removeEventListener('focusin', sync)
        client.removeEventListener('disconnect', ended)
        if (live) client.disconnect()
        rfb.current = null
        onInput(null)
      }
    },
    [vmId, vmName, sharesClipboard, onInput],
  )
  const { status, retryNow } = useConsoleLink(connect)

  useEffect(() => {
    fitNow.current = fit
    if (rfb.current) rfb.current.scaleViewport = fit
  }, [fit])

  const openViewer = useAction({
    title: `Open ${vmName} in remote-viewer`,
    run: () => fetchBlob('POST', '/vms/{id}/console/viewer', { params: { id: vmId } }),
    onSuccess: file => saveFile(file, `${vmName}.vv`),
    done: 'Open the downloaded file within two minutes',
  })
  const offline = status === 'connected' ? null : 'The console is not connected'
  const press = (keys: readonly Key[]) => rfb.current && pressCombo(rfb.current, keys)
  const pressCtrlAltDel = async () => {
    const title = `Send Ctrl+Alt+Del to ${vmName}?`
    const message = 'Most guests other than Windows reboot immediately.'
    if (isWindows || (await confirm({ title, message, action: 'Send' }))) press(CTRL_ALT_DEL)
  }
  const tools = (
    <>
      <Button disabledReason={offline} onClick={() => void pressCtrlAltDel()}>
        Ctrl+Alt+Del
      </Button>
      <Menu
        returnFocus={focusConsole}
        trigger={<IconButton label="Other keys" icon={<Keyboard />} disabledReason={offline} />}
      >
        <MenuLabel>Send keys</MenuLabel>
        {KEY_COMBOS.map(combo => (
          <MenuItem key={combo.label} disabledReason={offline} onSelect={() => press(combo.keys)}>
            {combo.label}
          </MenuItem>
        ))}
      </Menu>
      {children}
      <IconButton
        label={fit ? 'Show at actual size' : 'Fit to window'}
        icon={<Scaling />}
        aria-pressed={fit}
        onClick={() => setFit(!fit)}
      />
      <IconButton
        label="Open in remote-viewer"
        icon={<MonitorDown />}
        busy={openViewer.isPending}
        disabledReason={visitedSite ? `At another site, use lqx --site ${visitedSite} vm console --graphical` : offline}
        onClick={() => openViewer.mutate()}
      />
      {canPopOut && (
        <IconButton
          label="Open in a new window"
          icon={<ExternalLink />}
          onClick={() =>
            window.open(browserHref(paths.vmConsole(vmId)), `console-${vmId}`, 'popup,width=1280,height=820')
          }
        />
      )}
    </>
  )
  return (
    <ConsoleFrame
      label={`Screen of ${vmName}`}
      status={status}
      onRetry={retryNow}
      screen={screen}
      tools={tools}
      screenClass="overflow-auto"
    />
  )
}
