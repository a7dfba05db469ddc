<?xml version="1.0" encoding="UTF-8"?>
<!--
  A caller who is answered: stays until the other side hangs up, or hangs up itself after -recv_timeout ms.
  A request with the method HANGUP and its Call-ID makes it hang up at once.
  Its audio is on AUDIO_PORT: a socket of the rig, because sipp 3.6.1 does not read what comes to the port
  that it plays a file from. By hand, sipp's echo will do: -rtp_echo -mp AUDIO_PORT.

  sipp -sf caller.xml -s DIALLED -key caller +4930… -key audio_port AUDIO_PORT -recv_timeout STAY_MS -m 1 HOST:PORT
-->
<scenario name="caller">
  <send retrans="500">
    <![CDATA[
INVITE sip:[service]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
From: <sip:[caller]@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>
Call-ID: [call_id]
CSeq: 1 INVITE
Contact: <sip:[caller]@[local_ip]:[local_port];transport=[transport]>
Allow: INVITE, ACK, BYE, CANCEL, OPTIONS
Content-Type: application/sdp
Content-Length: [len]

v=0
o=- 1 1 IN IP[local_ip_type] [local_ip]
s=-
c=IN IP[media_ip_type] [media_ip]
t=0 0
m=audio [audio_port] RTP/AVP 0 101
a=rtpmap:0 PCMU/8000
a=rtpmap:101 telephone-event/8000
a=fmtp:101 0-15
a=ptime:20
a=sendrecv
]]>
  </send>
  <recv response="100" optional="true" timeout="60000"/>
  <recv response="180" optional="true" timeout="60000"/>
  <recv response="183" optional="true" timeout="60000"/>
  <recv response="200" rrs="true" timeout="60000"/>
  <send>
    <![CDATA[
ACK [next_url] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
[routes]
From: <sip:[caller]@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>[peer_tag_param]
Call-ID: [call_id]
CSeq: 1 ACK
Content-Length: 0

]]>
  </send>
  <recv request="HANGUP" optional="true" next="hang_up" ontimeout="hang_up"/>
  <recv request="BYE" ontimeout="hang_up"/>
  <send next="over">
    <![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]>
  </send>
  <label id="hang_up"/>
  <send retrans="500">
    <![CDATA[
BYE [next_url] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
[routes]
From: <sip:[caller]@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>[peer_tag_param]
Call-ID: [call_id]
CSeq: 2 BYE
Content-Length: 0

]]>
  </send>
  <!-- Both may hang up at once: the other side's BYE is answered, then its answer to ours is awaited. -->
  <recv request="BYE" optional="true" next="crossed" timeout="60000"/>
  <recv response="481" optional="true" next="over" timeout="60000"/>
  <recv response="200" next="over" timeout="60000"/>
  <label id="crossed"/>
  <send>
    <![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]>
  </send>
  <recv response="481" optional="true" next="over" timeout="60000"/>
  <recv response="200" timeout="60000"/>
  <label id="over"/>
  <timewait milliseconds="200"/>
</scenario>
