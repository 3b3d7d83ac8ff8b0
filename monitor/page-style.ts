/** The style of the monitor's page. It is inline, because the page must not depend on any server. */
export const style = `
:root { color-scheme: light dark; --soft: light-dark(#6a645b, #a29a8d); --line: light-dark(#c9c1b4, #4a443c);
  --good: light-dark(#12664f, #6fcfae); --warn: light-dark(#7d5a10, #e0b75c); --bad: light-dark(#a8391f, #ff9f87);
  --surface: light-dark(#fffdfa, #1e1c19) }
body { font: 15px/1.45 system-ui, sans-serif; max-width: 68rem; margin: 1.5rem auto; padding: 0 1rem;
  background: light-dark(#f6f3ee, #151412); overflow-wrap: anywhere }
h1 { font-size: 1.4rem } h2 { font-size: 1.15rem; margin: 2rem 0 .5rem } h3 { font-size: 1rem }
.quiet, small, .link { color: var(--soft) } section p { font-size: .85rem } .bad { color: var(--bad); font-weight: 600 }
/* A page whose reload hangs stays on the screen, and then shows this line. */
.old { visibility: hidden; margin: 0; animation: old 0s 5s forwards } @keyframes old { to { visibility: visible } }
ol, ul { list-style: none; margin: 0; padding: 0 } ol li { display: grid; grid-template-columns: 6rem 1fr }
header { --tone: var(--good); padding: .8rem 1rem; border-left: 5px solid var(--tone); border-radius: 9px;
  background: color-mix(in srgb, var(--tone) 10%, transparent) }
header[data-status=degraded] { --tone: var(--warn) } header[data-status=stopped] { --tone: var(--bad) }
header h2 { color: var(--tone) } header *, main p, main h3 { margin: 0 }
main { display: grid; margin-top: 1rem }
section { display: grid; gap: .4rem; padding: .9rem; border: 1px solid var(--line); border-radius: 14px; background: var(--surface) }
section ul { display: grid; grid-template-columns: repeat(auto-fit, minmax(6.1rem, 1fr)); gap: .5rem }
section li { --tone: var(--good); display: grid; align-content: start; padding: .5rem; border: 2px solid var(--line); border-radius: 9px }
section li span { color: var(--tone); font-weight: 600 } section li span::before { content: '● ' }
[data-tone=leading], [data-tone=down] { border-color: var(--tone); background: color-mix(in srgb, var(--tone) 10%, transparent) }
section [data-tone=down] { --tone: var(--bad); border-color: var(--tone); border-style: dashed }
section [data-tone=leading] { border-color: var(--tone) } section [data-tone=down] span::before { content: '✕ ' }
.link { padding: .4rem; text-align: center; font-size: .85rem }
.link::after { content: '↓'; display: block; font-size: 1.4rem; line-height: 1 }
@media (width < 60rem) {
  section ul { grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr)) }
  .monitors, .queue { margin-top: 1rem } .monitors .link, .queue .link { display: none }
}
@media (min-width: 60rem) {
  main { grid-template: 'monitors servers queue' 'nodes nodes nodes' / 1.1fr 1fr 1.1fr }
  .servers { grid-area: servers; align-self: end } .nodes { grid-area: nodes; width: 70%; justify-self: center }
  .monitors, .queue { display: flex; align-items: center; align-self: end }
  .monitors { grid-area: monitors; flex-direction: row-reverse } .queue { grid-area: queue }
  .monitors section, .queue section { flex: 1 } .monitors .link, .queue .link { flex: none }
  .monitors .link::after { content: '←' } .queue .link::after { content: '→' }
}
.scroll { overflow-x: auto } table { border-collapse: collapse; width: 100% }
th, td { white-space: nowrap; text-align: left; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #8884;
  font-variant-numeric: tabular-nums }
`
