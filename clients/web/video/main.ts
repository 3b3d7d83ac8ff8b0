/**
 * The player inside the video frame. It plays the stream named by `?src=`, and reconnects for as long as the
 * page is open.
 *
 * The player is a document of its own because the server gives it a Content Security Policy that allows other
 * hosts (server/engine/pages/video-policy.ts). The page where people bid never connects to them.
 */
import '../base/old-browsers.ts'
import type { VideoState } from './stream.ts'

const checkMs = 2000
/** A stream that delivers nothing for this long has failed. */
const stallMs = 12_000
const firstBackoffMs = 1000
const lastBackoffMs = 15_000

function report(state: VideoState): void {
  parent.postMessage({ video: state }, location.origin)
}

/** Plays the stream until it fails. Resolves with whether it ever played. */
async function playOnce(video: HTMLVideoElement, url: URL): Promise<boolean> {
  const attempt = new AbortController()
  const { signal } = attempt
  const fail = (): void => attempt.abort()
  const ended = new Promise((resolve) => signal.addEventListener('abort', resolve))
  let hasPlayed = false
  // A phone that refuses to play automatically stops at `loadeddata`, and must show its play button.
  for (const name of ['loadeddata', 'playing'])
    video.addEventListener(
      name,
      () => {
        hasPlayed = true
        report('playing')
      },
      { signal },
    )
  for (const name of ['error', 'ended']) video.addEventListener(name, fail, { signal })
  addEventListener('pagehide', fail, { signal })

  const stream = (/\.m3u8$/i.test(url.pathname) ? import('./hls.ts') : import('./whep.ts')).then(({ play }) =>
    play(video, url, signal, fail),
  )
  let last = { progress: 0, at: performance.now() }
  const watchdog = setInterval(() => {
    if (performance.now() - last.at > stallMs) fail()
    stream
      .then((playing) => playing.progress())
      .then((progress) => {
        const isPaused = hasPlayed && video.paused
        if (progress !== last.progress || isPaused) last = { progress, at: performance.now() }
      }, fail)
  }, checkMs)
  stream.catch(fail)

  await ended
  clearInterval(watchdog)
  video.srcObject = null
  video.removeAttribute('src')
  video.load()
  return hasPlayed
}

async function keepPlaying(video: HTMLVideoElement, url: URL): Promise<never> {
  for (let backoffMs = firstBackoffMs; ; backoffMs = Math.min(2 * backoffMs, lastBackoffMs)) {
    if (await playOnce(video, url)) backoffMs = firstBackoffMs
    report('failed')
    // The random part keeps a whole audience from reconnecting at the same instant.
    await new Promise((resolve) => setTimeout(resolve, backoffMs * (0.5 + Math.random())))
  }
}

const video = document.querySelector('video')
const source = new URLSearchParams(location.search).get('src') ?? ''
// Outside a frame, a link could show any video under the organiser's address.
if (video !== null && parent !== window && URL.canParse(source)) void keepPlaying(video, new URL(source))
